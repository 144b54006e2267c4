/** Returns up to 65,536 cryptographically secure bytes. */
export function randomBytes(length: number): Uint8Array {
    if (!globalThis.crypto?.getRandomValues) {
        throw new Error(
            "crypto.getRandomValues is missing. In React Native, import 'react-native-get-random-values' first.",
        );
    }
    return crypto.getRandomValues(new Uint8Array(length));
}

/** The protocol's generator for choices that devices and the cluster must be able to repeat. */
export class SplitMix64 {
    constructor(private state: bigint) {}

    static derive(seed: number, purpose: number, position: number): SplitMix64 {
        const generator = new SplitMix64(new SplitMix64(BigInt(seed)).next() ^ BigInt(purpose));
        return new SplitMix64(generator.next() ^ BigInt(position));
    }

    below(bound: number): number {
        return Number((this.next() * BigInt(bound)) >> 64n);
    }

    private next(): bigint {
        this.state = BigInt.asUintN(64, this.state + 0x9e3779b97f4a7c15n);
        let z = this.state;
        z = BigInt.asUintN(64, (z ^ (z >> 30n)) * 0xbf58476d1ce4e5b9n);
        z = BigInt.asUintN(64, (z ^ (z >> 27n)) * 0x94d049bb133111ebn);
        return z ^ (z >> 31n);
    }
}
