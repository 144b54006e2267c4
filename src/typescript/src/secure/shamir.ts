import { bufferOf, bytesOf } from "../encoding/bytes.js";

const POLYNOMIAL = 0x1100b;

/** Evaluates at `x` the polynomials over GF(2¹⁶) whose constant terms are the secret's 16-bit words. */
export function shareOf(secret: Uint8Array, coefficients: Uint16Array, x: number): Uint8Array {
    const share = new Uint16Array(bufferOf(secret));
    let power = 1;
    for (let start = 0; start < coefficients.length; start += share.length) {
        power = multiply(power, x);
        for (let i = 0; i < share.length; i++) share[i] ^= multiply(coefficients[start + i], power);
    }
    return bytesOf(share);
}

/** Uses neither branches nor tables, whose timing would depend on the secret. */
function multiply(a: number, b: number): number {
    let product = 0;
    for (let bit = 15; bit >= 0; bit--) {
        product = (product << 1) ^ (-(product >> 15) & POLYNOMIAL) ^ (-((b >> bit) & 1) & a);
    }
    return product;
}
