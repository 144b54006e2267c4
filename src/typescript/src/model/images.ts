import { describe } from "../errors.js";
import type { ImageResize } from "../protocol/messages.js";

/** Pixels row by row, each with 1 (gray), 3 (RGB) or 4 (RGBA) values from 0 to 255. A canvas's ImageData is one. */
export interface DecodedImage {
    readonly width: number;
    readonly height: number;
    readonly data: ArrayLike<number>;
}

const sinc = (x: number) => (x < 1e-9 ? 1 : Math.sin(Math.PI * x) / (Math.PI * x));

const FILTERS = {
    bilinear: { radius: 1, weight: (x: number) => 1 - x },
    bicubic: {
        radius: 2,
        weight: (x: number) => (x < 1 ? (1.5 * x - 2.5) * x * x + 1 : ((-0.5 * x + 2.5) * x - 4) * x + 2),
    },
    lanczos: { radius: 3, weight: (x: number) => sinc(x) * sinc(x / 3) },
};

/** Accepts a DecodedImage, or nested arrays of shape [height, width] or [height, width, channels]. */
export function readImage(value: unknown, reject: (expected: string, received: string) => never): DecodedImage {
    const isNested = Array.isArray(value) && value.every((row) => Array.isArray(row) && row.length === value[0].length);
    const image = (
        isNested ? { height: value.length, width: value[0]?.length, data: value.flat(2) } : (value ?? {})
    ) as DecodedImage;
    const { width, height, data } = image;
    if (!data || ![width, height].every((size) => Number.isInteger(size) && size > 0)) {
        reject("a decoded image { width, height, data }", describe(value));
    }
    if (![1, 3, 4].includes(data.length / (width * height))) {
        reject(`1, 3 or 4 values for each of ${width} × ${height} pixels`, `${data.length} values`);
    }
    if (data instanceof Uint8Array || data instanceof Uint8ClampedArray) return image;

    for (let i = 0; i < data.length; i++) {
        if (!Number.isInteger(data[i]) || data[i] < 0 || data[i] > 255) {
            reject("pixel values that are integers from 0 to 255", describe(data[i]));
        }
    }
    return image;
}

/** Resizes and crops as the cluster does: with Pillow's antialiased filters, onto a white background. */
export function resizeImage(image: DecodedImage, resize: ImageResize): Uint8Array {
    const { width, height } = image;
    const scaled = (size: number) =>
        resize.shortestEdge && Math.floor((resize.shortestEdge * size) / Math.min(width, height));
    const rows = taps(height, scaled(height) ?? resize.resizeHeight ?? resize.height, resize.height, resize.filter);
    const columns = taps(width, scaled(width) ?? resize.resizeWidth ?? resize.width, resize.width, resize.filter);

    const source = toRgb(image);
    const line = new Float32Array(width * 3);
    const color = new Float32Array(3);
    const result = new Uint8Array(resize.height * resize.width * resize.channels);
    let position = 0;

    for (const row of rows) {
        line.fill(0);
        for (const [k, weight] of row.weights.entries()) {
            const start = (row.first + k) * line.length;
            for (let i = 0; i < line.length; i++) line[i] += source[start + i] * weight;
        }

        for (const { first, weights } of columns) {
            for (let channel = 0; channel < 3; channel++) {
                let sum = 0;
                for (let k = 0; k < weights.length; k++) sum += line[(first + k) * 3 + channel] * weights[k];
                color[channel] = Math.max(0, Math.min(255, sum)) + 0.5;
            }
            if (resize.channels === 1) result[position] = 0.299 * color[0] + 0.587 * color[1] + 0.114 * color[2];
            else result.set(color, position);
            position += resize.channels;
        }
    }
    return result;
}

function toRgb({ width, height, data }: DecodedImage): ArrayLike<number> {
    const channels = data.length / (width * height);
    if (channels === 3) return data;

    const rgb = new Uint8Array(width * height * 3);
    for (let pixel = 0; pixel < width * height; pixel++) {
        const alpha = channels === 4 ? data[pixel * 4 + 3] : 255;
        for (let channel = 0; channel < 3; channel++) {
            const value = data[channels === 4 ? pixel * 4 + channel : pixel];
            rgb[pixel * 3 + channel] = Math.round((value * alpha) / 255) + 255 - alpha;
        }
    }
    return rgb;
}

/** For each pixel of the result along one axis: the first source pixel, and the weights of consecutive ones. */
function taps(
    extent: number,
    resized: number,
    cropped: number,
    filter: ImageResize["filter"],
): { first: number; weights: Float32Array }[] {
    const { radius, weight } = FILTERS[filter];
    const scale = extent / resized;
    const spread = Math.max(1, scale);

    return Array.from({ length: cropped }, (_, i) => {
        const center = (Math.floor((resized - cropped) / 2) + i + 0.5) * scale;
        const first = Math.max(0, Math.trunc(center - radius * spread + 0.5));
        const end = Math.min(extent, Math.trunc(center + radius * spread + 0.5));
        const weights = Float32Array.from({ length: end - first }, (_, k) => {
            const distance = Math.abs(first + k + 0.5 - center) / spread;
            return distance < radius ? weight(distance) : 0;
        });

        const sum = weights.reduce((a, b) => a + b);
        return { first, weights: weights.map((value) => value / sum) };
    });
}
