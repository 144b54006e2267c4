import { ed25519 } from "@noble/curves/ed25519.js";
import { concat, int64Bytes, toUtf8 } from "../encoding/bytes.js";

export const PROOF_BYTES = 160;

/** An Ed25519 key that an authority other than the cluster has certified. */
export interface DeviceIdentity {
    /** The device's private key: 32 bytes. */
    privateKey: Uint8Array;
    /** The authority's signature on the device's number and public key: 64 bytes. */
    certificate: Uint8Array;
    /** The authority's public key: 32 bytes. */
    authority: Uint8Array;
}

export function prove({ privateKey, certificate }: DeviceIdentity, statement: Uint8Array): Uint8Array {
    if (certificate.length !== 64) {
        throw new TypeError(`identity.certificate: expected 64 bytes, got ${certificate.length}.`);
    }
    return concat([ed25519.getPublicKey(privateKey), certificate, ed25519.sign(statement, privateKey)]);
}

export function verify(
    { authority }: DeviceIdentity,
    device: number,
    statement: Uint8Array,
    proof: Uint8Array,
): boolean {
    const key = proof.subarray(0, 32);
    const certified = concat([toUtf8("oml device certificate 1"), int64Bytes([device]), key]);
    const strict = { zip215: false };
    return (
        ed25519.verify(proof.subarray(32, 96), certified, authority, strict) &&
        ed25519.verify(proof.subarray(96), statement, key, strict)
    );
}
