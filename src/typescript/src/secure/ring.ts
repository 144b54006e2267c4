import { ctr } from "@noble/ciphers/aes.js";
import type { Privacy, SecureSettings } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { DiscreteGaussian, powerOfTwoAtMost } from "../updates/privacy.js";

const WINDOW_WORDS = 65_536;

export interface Mask {
    key: Uint8Array;
    sign: 1 | -1;
}

/** Returns AES-256-CTR's key stream from the given block on. */
export function keyStream(key: Uint8Array, bytes: number, firstBlock = 0): ArrayBufferLike {
    const counter = new Uint8Array(16);
    new DataView(counter.buffer).setUint32(12, firstBlock);
    return ctr(key, counter).encrypt(new Uint8Array(bytes)).buffer;
}

/** Integers modulo 2³² or 2⁶⁴. Both are held in 32-bit words, because BigInt arithmetic is slow. */
export class Ring {
    readonly words: Uint32Array;
    private readonly wordsPerElement: number;

    constructor(
        private readonly settings: SecureSettings,
        readonly length: number,
        private readonly checkpoint: Checkpoint,
    ) {
        this.wordsPerElement = settings.ringBits / 32;
        this.words = new Uint32Array(length * this.wordsPerElement);
    }

    /** Sets the elements to the quantized, weighted and noisy values, followed by the weight. */
    async fill(values: Float32Array, weight: number, privacy?: Privacy): Promise<void> {
        const { levels, valueRange } = this.settings;
        const scale = powerOfTwoAtMost(Math.floor(levels / 2) / valueRange);
        const noise = privacy?.noise ? DiscreteGaussian.forUpdate(privacy, scale, values.length) : undefined;

        for (let i = 0; i < values.length; i++) {
            if (i % WINDOW_WORDS === 0) await this.checkpoint();
            const level = roundHalfToEven(Math.max(-valueRange, Math.min(valueRange, values[i])) * scale);
            this.set(i, level * weight + (noise?.sample() ?? 0));
        }
        this.set(values.length, weight);
    }

    async add({ key, sign }: Mask): Promise<void> {
        for (let start = 0; start < this.words.length; start += WINDOW_WORDS) {
            await this.checkpoint();
            const words = this.words.subarray(start, start + WINDOW_WORDS);
            const mask = new Uint32Array(keyStream(key, words.byteLength, start / 4));
            for (let i = 0; i < words.length; i += this.wordsPerElement) {
                const low = words[i] + sign * mask[i];
                words[i] = low;
                if (this.wordsPerElement === 2) words[i + 1] += sign * mask[i + 1] + Math.floor(low / 2 ** 32);
            }
        }
    }

    private set(index: number, value: number): void {
        this.words[index * this.wordsPerElement] = value;
        if (this.wordsPerElement === 2) this.words[2 * index + 1] = Math.floor(value / 2 ** 32);
    }
}

function roundHalfToEven(value: number): number {
    const rounded = Math.round(value);
    return rounded - value === 0.5 && rounded % 2 !== 0 ? rounded - 1 : rounded;
}
