#!/usr/bin/env bash
# Draws the inputs that check.py and check_formats.py score. Needs the Python packages in requirements.txt.
# Usage: Tests/Cases/make.sh FOLDER
set -euo pipefail

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
readonly folder="${1:?usage: Tests/Cases/make.sh FOLDER}"
mkdir -p "$folder"
cd "$folder"
ffmpeg="$(python3 -c 'import imageio_ffmpeg; print(imageio_ffmpeg.get_ffmpeg_exe())')"
ff() { "$ffmpeg" -nostdin -hide_banner -loglevel error -y "$@"; }

python3 "$here/draw.py"

# One video saved as three files.
mkdir -p combine
ff -f lavfi -i "color=black:s=128x128:r=16:d=1,format=yuv420p,geq=lum='60+2*N':cb=128:cr=128" -c:v libx264 -qp 0 combine/Wan_00001.mp4
ff -i combine/Wan_00001.mp4 -f lavfi -i "sine=d=1" -c:v copy -c:a aac -shortest combine/Wan_00001-audio.mp4
ff -i combine/Wan_00001.mp4 -frames:v 1 combine/Wan_00001.png

# Cut without encoding again, so that the container hides frames.
ff -f lavfi -i "color=black:s=128x128:r=24:d=2,format=yuv420p,geq=lum='60+2*N':cb=128:cr=128" -c:v libx264 -qp 0 -g 24 -bf 2 greys.mp4
ff -ss 0.5 -i greys.mp4 -t 0.75 -c copy cut.mp4

# High dynamic range, 10 bits.
ff -f lavfi -i "color=black:s=128x128:r=8:d=2,format=yuv420p10le,geq=lum='512+4*N':cb=512:cr=512" -c:v libx265 \
    -x265-params "lossless=1:log-level=none:colorprim=bt2020:transfer=arib-std-b67:colormatrix=bt2020nc" \
    -color_primaries bt2020 -color_trc arib-std-b67 -colorspace bt2020nc -tag:v hvc1 hlg.mp4

# A variable frame rate.
ff -f lavfi -i "color=black:s=128x128:r=30:d=2,format=yuv420p,geq=lum='60+N':cb=128:cr=128,select='lt(n,15)+not(mod(n,3))',settb=1/1000" \
    -fps_mode passthrough -enc_time_base 1/1000 -c:v libvpx-vp9 -lossless 1 vfr.webm

# Nested folders.
mkdir -p tree/train/cat tree/train/dog tree/extra deep/train/cat
cp greys.mp4 tree/train/cat/a.mp4
cp cut.mp4 tree/train/dog/b.mp4
cp combine/Wan_00001.mp4 tree/extra/c.mp4
cp greys.mp4 deep/train/cat/

# Two lists with a line for each video.
mkdir -p lines/videos
: > lines/videos.txt
for i in 0 1 2; do
    cp greys.mp4 "lines/videos/0000$i.mp4"
    echo "videos/0000$i.mp4" >> lines/videos.txt
done
printf 'A quiet street after rain.\nClose-up: a fox, "curious", looks up\nzoom in on a clock tower\n' > lines/prompts.txt

# The metadata of a Hugging Face data set.
mkdir -p hub/train
cp greys.mp4 hub/train/a.mp4
cp combine/Wan_00001.png hub/train/a_in.png
printf 'video_file_name,image_file_name,text\r\na.mp4,a_in.png,"first line\nsecond, with ""quotes"""\r\n' > hub/train/metadata.csv

# One clip in many codecs and containers. Opening a file also opens the decoder of its sound.
mkdir -p formats
raw=(-f rawvideo -s 128x128 -r 8)
toy() { ff "${raw[@]}" -pix_fmt rgb24 -i toy.rgb "$@"; }
# With more threads, what the lossy encoders write would depend on the machine.
with_sound() { toy -f lavfi -i sine=d=2:r=48000 -threads 1 -pix_fmt yuv420p "$@"; }
with_sound -c:v libx264 -qp 0 -c:a aac formats/h264-aac.ts
with_sound -c:v libx265 -x265-params lossless=1:log-level=none -c:a ac3 formats/hevc-ac3.mkv
with_sound -c:v libaom-av1 -cpu-used 8 -crf 4 -c:a libopus formats/av1-opus.webm
with_sound -c:v libvpx -crf 4 -b:v 1M -c:a libvorbis formats/vp8-vorbis.webm
with_sound -c:v libtheora -q:v 10 -c:a libvorbis formats/theora-vorbis.ogv
with_sound -c:v mpeg4 -q:v 1 -c:a libmp3lame formats/mpeg4-mp3.avi
with_sound -c:v wmv2 -q:v 1 -c:a wmav2 formats/wmv2-wma.wmv
with_sound -c:v mpeg2video -q:v 1 -c:a mp2 formats/mpeg2-mp2.mpg
toy -c:v ffv1 -pix_fmt bgr0 formats/ffv1.mkv
toy -c:v jpeg2000 -pred 1 -pix_fmt rgb24 formats/jpeg2000.mov
toy -c:v libx264 -qp 0 -pix_fmt yuv444p formats/GOPR0001.MP4
toy -vf scale=out_range=full,format=yuvj420p -c:v mjpeg -q:v 1 formats/mjpeg.avi
toy -vf scale=out_range=full:out_color_matrix=bt601,format=yuv444p -color_range pc -colorspace smpte170m \
    -c:v libx264 -qp 0 formats/full-range.mp4
ff "${raw[@]}" -pix_fmt rgba -i toy.rgba -c:v prores_ks -profile:v 4 -pix_fmt yuva444p10le formats/prores-alpha.mov
ff "${raw[@]}" -pix_fmt rgba -i toy.rgba -c:v libvpx-vp9 -lossless 1 -pix_fmt yuva420p -auto-alt-ref 0 formats/vp9-alpha.webm
ff -i formats/GOPR0001.MP4 -i cover.jpg -map 1:v -map 0:v -c copy -disposition:v:0 attached_pic formats/with-cover.mp4
