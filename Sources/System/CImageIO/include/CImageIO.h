#ifndef CIMAGEIO_H
#define CIMAGEIO_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

/* Bytes that an error text of the functions below may take, terminator included. */
enum { CIMAGE_MESSAGE = 256 };

/* Reads the dimensions of a JPEG image. Returns 0, or -1 with the reason in `message`. */
int cimage_jpeg_size(const uint8_t *bytes, size_t count, int *width, int *height, char *message);

/* Decodes a JPEG image to width*height*3 RGB bytes as libjpeg-turbo does by default (accurate integer DCT,
   smooth chroma upsampling); grey is replicated, CMYK is composed over black as Pillow composes it. Orientation
   tags are not looked at. Returns 0, or -1 with the reason in `message`, also when the data ends early. */
int cimage_jpeg_decode(const uint8_t *bytes, size_t count, uint8_t *rgb, int width, int height, char *message);

/* Takes the next bytes of an encoded file. */
typedef void (*cimage_receiver)(void *context, const uint8_t *bytes, size_t count);

/* Encodes width*height*3 RGB bytes as a PNG file, and passes it to `receive` in pieces. Returns 0, or -1 after printing
   the reason. */
int cimage_png_encode(const uint8_t *rgb, int width, int height, cimage_receiver receive, void *context);

#ifdef __cplusplus
}
#endif
#endif
