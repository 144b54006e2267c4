import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
// Unlike TextDecoder, these also work in React Native.
import { strFromU8, strToU8 } from "fflate";

export { strFromU8 as fromUtf8, strToU8 as toUtf8 };

export function bytesOf(view: ArrayBufferView): Uint8Array {
    return new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
}

/** Copies bytes into an aligned buffer of their own. `slice` would not copy a Node.js Buffer. */
export function bufferOf(bytes: Uint8Array): ArrayBuffer {
    return new Uint8Array(bytes).buffer;
}

export function concat(parts: readonly Uint8Array[]): Uint8Array {
    const result = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
    let offset = 0;
    for (const part of parts) {
        result.set(part, offset);
        offset += part.length;
    }
    return result;
}

export function int64Bytes(numbers: readonly number[]): Uint8Array {
    return bytesOf(BigInt64Array.from(numbers, (number) => BigInt(number)));
}

export function hasNativeHash(): boolean {
    return globalThis.crypto?.subtle !== undefined;
}

/** Returns the SHA-256 in hexadecimal. */
export async function hashOf(bytes: Uint8Array): Promise<string> {
    return bytesToHex(
        hasNativeHash() ? new Uint8Array(await crypto.subtle.digest("SHA-256", bytes as BufferSource)) : sha256(bytes),
    );
}

export function toJson(value: unknown): Uint8Array {
    return strToU8(JSON.stringify(value));
}

export function fromJson<T>(bytes: Uint8Array): T {
    return JSON.parse(strFromU8(bytes));
}
