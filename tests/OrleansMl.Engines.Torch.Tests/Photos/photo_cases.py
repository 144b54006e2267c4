"""Writes photos as people keep them into a folder, each with Pillow's result as NAME.VARIANT.raw."""

import sys
from pathlib import Path

import numpy as np
from PIL import Image, ImageOps

ORIENTATION = 0x0112
folder = Path(sys.argv[1])
random = np.random.default_rng(0)


def scene(width, height, channels=3):
    coarse = Image.fromarray(random.integers(40, 216, (9, 11, channels), dtype=np.uint8))
    smooth = np.asarray(coarse.resize((width, height), Image.BILINEAR))
    return Image.fromarray(np.clip(smooth + random.integers(-30, 30, (height, width, 1)), 0, 255).astype(np.uint8))


def save(name, image, **options):
    image.save(folder / name, **options)
    seen = ImageOps.exif_transpose(Image.open(folder / name))
    if seen.mode == "I;16":
        seen = Image.fromarray((np.asarray(seen) >> 8).astype(np.uint8))
    seen = Image.alpha_composite(Image.new("RGBA", seen.size, "white"), seen.convert("RGBA")).convert("RGB")

    width, height = (40 * side // min(seen.size) for side in seen.size)
    left, top = (width - 33) // 2, (height - 31) // 2
    results = {
        "stretch": seen.resize((48, 36), Image.BILINEAR),
        "crop": seen.resize((width, height), Image.BICUBIC).crop((left, top, left + 33, top + 31)),
        "gray": seen.resize((32, 32), Image.LANCZOS).convert("L"),
    }
    for variant, result in results.items():
        (folder / f"{name}.{variant}.raw").write_bytes(result.tobytes())


for orientation in range(1, 9):
    exif = Image.Exif()
    exif[ORIENTATION] = orientation
    for extension, size in {"jpg": (1003, 797), "webp": (90, 70), "png": (90, 70)}.items():
        save(f"turned-{orientation}.{extension}", scene(*size), exif=exif)

photo = scene(120, 91)
save("progressive.jpg", photo, progressive=True)
save("gray.jpg", photo.convert("L"))
save("cmyk.jpg", photo.convert("CMYK"))
save("palette.png", photo.quantize(64), transparency=3)
save("bilevel.png", photo.convert("1"))
save("deep.png", Image.fromarray(np.asarray(photo.convert("L")).astype(np.uint16) * 257))
save("alpha.png", scene(120, 91, channels=4))
save("alpha.webp", scene(120, 91, channels=4), lossless=True)
save("tiny.png", scene(7, 5))
