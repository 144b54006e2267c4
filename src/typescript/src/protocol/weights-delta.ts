import { unzlibSync } from "fflate";
import { fromUtf8 } from "../encoding/bytes.js";
import { headerLength } from "../encoding/safetensors.js";

const PREAMBLE_BYTES = 8 + 2 * 32;
const BLOCK_BYTES = 4 * 65_536;

/** Rebuilds a weights file of the given size from a response that is either a delta or the file itself. */
export function applyDelta(earlier: Uint8Array, response: Uint8Array, size: number): Uint8Array {
    if (fromUtf8(response.subarray(0, 8), true) !== "DELTA1\0\0") return response;

    const file = unzlibSync(response.subarray(PREAMBLE_BYTES), { out: new Uint8Array(size) });
    const before = earlier.subarray(8 + headerLength(earlier));
    const after = file.subarray(8 + headerLength(file));
    for (let start = 0; start < after.length; start += BLOCK_BYTES) {
        const block = after.slice(start, start + BLOCK_BYTES);
        const words = block.length / 4;
        for (let i = 0; i < block.length; i++) after[start + i] = before[start + i] ^ block[(i & 3) * words + (i >> 2)];
    }
    return file;
}
