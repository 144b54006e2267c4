import { bufferOf, concat } from "../encoding/bytes.js";
import type { Safetensors } from "../encoding/safetensors.js";
import { DeclinedError } from "../errors.js";

/** Leaves the round if continuing could reveal an update. */
export function ensure(condition: unknown, violation: string): asserts condition {
    if (!condition) throw new DeclinedError(`The device left secure aggregation, because ${violation}.`);
}

export function readAscending(packet: Safetensors, name: string): number[] {
    const numbers = Array.from(new BigInt64Array(bufferOf(packet.get(name, "I64").bytes)), Number);
    ensure(
        numbers.every((number, i) => Number.isSafeInteger(number) && (i === 0 || number > numbers[i - 1])),
        `'${name}' is not in ascending order`,
    );
    return numbers;
}

export function readRows(packet: Safetensors, name: string, count: number, width: number): Uint8Array[] {
    const { bytes } = packet.get(name, "U8");
    ensure(bytes.length === count * width, `'${name}' has ${bytes.length} bytes instead of ${count} × ${width}`);
    return Array.from({ length: count }, (_, row) => bytes.subarray(row * width, (row + 1) * width));
}

export function writeRows(packet: Safetensors, name: string, width: number, rows: Uint8Array[]): Safetensors {
    return packet.set(name, "U8", concat(rows), [rows.length, width]);
}
