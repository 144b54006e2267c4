import type { MaskInput } from "../protocol/messages.js";
import type { Reject } from "./examples.js";
import type { DecodedImage } from "./images.js";

const IGNORED_CLASS = 255;

/** Returns the class indices of a segmentation mask at the graph's size. */
export function resizeMask(mask: DecodedImage, image: DecodedImage, input: MaskInput, reject: Reject): Uint8Array {
    if (mask.width !== image.width || mask.height !== image.height) {
        reject(`a mask of its image's ${image.width} × ${image.height} pixels`, `${mask.width} × ${mask.height}`);
    }

    const classes = readClasses(mask, input.maskEncoding, reject);
    const [height, width] = input.shape;
    const nearest = (position: number, source: number, size: number) =>
        Math.floor(((2 * position + 1) * source) / (2 * size));
    return Uint8Array.from({ length: height * width }, (_, i) => {
        const row = nearest(Math.floor(i / width), mask.height, height);
        return classes[row * mask.width + nearest(i % width, mask.width, width)];
    });
}

function readClasses(
    { width, height, data }: DecodedImage,
    { values, ignoreIndex, mergesInstances }: MaskInput["maskEncoding"],
    reject: Reject,
): Uint8Array {
    const indices = new Map(values.map((value, index) => [value, index]));
    if (typeof ignoreIndex === "number") indices.set(ignoreIndex, IGNORED_CLASS);

    const classes = new Uint8Array(width * height);
    const channels = data.length / classes.length;
    for (let pixel = 0, at = 0; pixel < classes.length; pixel++, at += channels) {
        const value = data[at];
        if (
            channels > 1 &&
            (data[at + 1] !== value || data[at + 2] !== value || (channels > 3 && data[at + 3] < 255))
        ) {
            reject("a mask with one class value per pixel", "colors or transparency, as a canvas gives for a palette");
        }
        classes[pixel] =
            indices.get(value) ??
            (mergesInstances ? 1 : undefined) ??
            reject(`the job's mask_values or ignore_index (${[...indices.keys()].join(", ")})`, `${value}`);
    }
    return classes;
}
