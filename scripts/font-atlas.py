#!/usr/bin/env python3
"""Renders the glyphs for the labels of contact sheets and writes them as Swift source.

Needs Pillow, fontTools and DejaVu Sans (Debian: fonts-dejavu-core). The output is committed, so labels look the same on
every machine and the program needs no font library. LabelFont.swift describes the format.
"""

import argparse
import base64
import struct
import textwrap
import unicodedata
import zlib
from pathlib import Path

from fontTools.ttLib import TTFont
from PIL import Image, ImageDraw, ImageFont

OUTPUT = Path(__file__).resolve().parent.parent / "Sources/Support/Media/Drawing/LabelFont+Atlas.swift"
PIXELS_PER_EM = 16
# Scripts that need no shaping, and symbols that occur in names and labels.
BLOCKS = {
    "ASCII": range(0x20, 0x7F),
    "Latin-1 and Latin Extended-A": range(0xA1, 0x180),
    "Romanian": range(0x218, 0x21C),
    "Greek": range(0x386, 0x3CF),
    "Cyrillic": range(0x400, 0x492),
    "punctuation": range(0x2010, 0x2027),
    "subscript digits": range(0x2080, 0x208A),
    "arrows": range(0x2190, 0x2194),
}


def glyph_record(font: ImageFont.FreeTypeFont, character: str) -> bytes:
    left, top, right, bottom = (int(edge) for edge in font.getbbox(character))
    image = Image.new("L", (right - left, bottom - top))
    ImageDraw.Draw(image).text((-left, -top), character, font=font, fill=255)
    # Sixteen levels look the same as 256 and compress to half the size.
    coverage = bytes(round(level / 17) * 17 for level in image.tobytes())
    advance = round(font.getlength(character))
    return struct.pack(">HBbbBB", ord(character), advance, left, top, image.width, image.height) + coverage


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("font", nargs="?", default="/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf")
    path = parser.parse_args().font
    font = ImageFont.truetype(path, PIXELS_PER_EM, layout_engine=ImageFont.Layout.BASIC)
    available = TTFont(path).getBestCmap()
    characters = [chr(code) for block in BLOCKS.values() for code in block if code in available]
    # Combining marks and the soft hyphen have no shape of their own.
    characters = [character for character in characters if unicodedata.category(character)[0] not in "MC"]
    atlas = b"".join(glyph_record(font, character) for character in characters)
    encoded = base64.b64encode(zlib.compress(atlas, 9)).decode()
    lines = textwrap.indent("\n".join(textwrap.wrap(encoded, 100)), " " * 8)
    OUTPUT.write_text(
        f"// Written by scripts/font-atlas.py: {len(characters)} glyphs of DejaVu Sans at {PIXELS_PER_EM} pixels.\n"
        "// Copyright (c) 2003 by Bitstream, Inc.; the licence is in Packaging/licence-dejavu.txt.\n\n"
        "extension LabelFont {\n"
        f"    static let atlasSize = {len(atlas):_}\n"
        f'    static let compressedAtlas = """\n{lines}\n        """\n'
        "}\n",
        encoding="utf-8",
    )


if __name__ == "__main__":
    main()
