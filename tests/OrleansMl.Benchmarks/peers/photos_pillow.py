"""Generates photos, and times Pillow on them."""

import json
import sys
import time
from pathlib import Path

import numpy as np
from PIL import Image, ImageChops

CLASSES = 5


def generate(folder, count, width):
    random = np.random.default_rng(0)
    size = (width, width * 3 // 4)
    # Grain gives the files the size of real photos.
    grain = Image.fromarray(random.integers(0, 16, size[::-1], dtype=np.uint8)).convert("RGB")
    for i in range(count):
        colors = random.integers(0, 160, (12, 16, 3), dtype=np.uint8) + 20 * (i % CLASSES)
        path = folder / f"class{i % CLASSES}" / f"{i}.jpg"
        path.parent.mkdir(parents=True, exist_ok=True)
        ImageChops.add(Image.fromarray(colors).resize(size, Image.BILINEAR), grain).save(path, quality=90)
    return {}


def decode(folder, side):
    def measure(draft):
        files = list(folder.rglob("*.jpg"))
        began = time.perf_counter()
        for file in files:
            image = Image.open(file)
            if draft:
                image.draft("RGB", (2 * side, 2 * side))
            image.resize((side, side), Image.BILINEAR)
        return len(files) / (time.perf_counter() - began)

    return {"default": measure(draft=False), "draft": measure(draft=True)}


if __name__ == "__main__":
    action = {"generate": generate, "decode": decode}[sys.argv[1]]
    print(json.dumps(action(Path(sys.argv[2]), *map(int, sys.argv[3:]))))
