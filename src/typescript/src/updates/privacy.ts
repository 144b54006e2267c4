import type { Privacy } from "../protocol/messages.js";
import { randomBytes } from "../random.js";
import type { Checkpoint } from "../scheduling.js";

// Fine enough to be smooth, while every sum stays an exact integer in a double.
const NOISE_BITS = 40;

export function clip(values: Float32Array, maxNorm: number): void {
    const norm = Math.sqrt(values.reduce((sum, value) => sum + value * value, 0));
    if (norm <= maxNorm) return;
    for (let i = 0; i < values.length; i++) values[i] *= maxNorm / norm;
}

/** The noise is added to integers, because the gaps in floating-point noise reveal the value (Mironov 2012). */
export async function addNoise(values: Float32Array, privacy: Privacy, checkpoint: Checkpoint): Promise<void> {
    const scale = 2 ** NOISE_BITS / powerOfTwoAtMost(privacy.clip * Math.max(1, privacy.noise));
    const noise = DiscreteGaussian.forUpdate(privacy, scale, values.length);
    for (let i = 0; i < values.length; i++) {
        if (i % 16_384 === 0) await checkpoint();
        values[i] = (Math.round(values[i] * scale) + noise.sample()) / scale;
    }
}

export function powerOfTwoAtMost(value: number): number {
    // Math.log2 is inexact next to a power of two.
    const nearest = 2 ** Math.round(Math.log2(value));
    return nearest > value ? nearest / 2 : nearest;
}

/** The rejection sampler of Canonne, Kamath and Steinke (2020), with its probabilities evaluated in double precision. */
export class DiscreteGaussian {
    private words: Uint32Array = new Uint32Array(0);
    private position = 0;

    constructor(private readonly deviation: number) {}

    /** Rounding can lengthen a clipped update by √length / 2, which the noise must cover too. */
    static forUpdate(privacy: Privacy, scale: number, length: number): DiscreteGaussian {
        return new DiscreteGaussian(privacy.noise * (privacy.clip * scale + Math.sqrt(length) / 2));
    }

    sample(): number {
        const scale = Math.floor(this.deviation) + 1;
        while (true) {
            const candidate = this.laplace(scale);
            const distance = Math.abs(candidate) / this.deviation - this.deviation / scale;
            if (this.bernoulliExp((distance * distance) / 2)) return candidate;
        }
    }

    private laplace(scale: number): number {
        const range = 2 * powerOfTwoAtMost(scale);
        while (true) {
            let magnitude = Math.floor(this.uniform() * range);
            if (magnitude >= scale || !this.bernoulliExp(magnitude / scale)) continue;
            while (this.bernoulliExp(1)) magnitude += scale;

            if (this.uniform() < 0.5) return magnitude;
            if (magnitude !== 0) return -magnitude;
        }
    }

    /** Returns true with probability e^−x. Drawing factor by factor keeps the relative error small in the tails. */
    private bernoulliExp(x: number): boolean {
        for (let rest = x; rest > 0; rest--) {
            if (this.uniform() >= Math.exp(-Math.min(1, rest))) return false;
        }
        return true;
    }

    private uniform(): number {
        if (this.position === this.words.length) {
            this.words = new Uint32Array(randomBytes(65_536).buffer);
            this.position = 0;
        }
        return ((this.words[this.position++] >>> 11) * 2 ** 32 + this.words[this.position++]) / 2 ** 53;
    }
}
