import { gcm } from "@noble/ciphers/aes.js";
import { x25519 } from "@noble/curves/ed25519.js";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { concat, int64Bytes, toUtf8 } from "../encoding/bytes.js";
import { Safetensors } from "../encoding/safetensors.js";
import { type DeviceIdentity, PROOF_BYTES, prove, verify } from "./identity.js";
import { ensure, readAscending, readRows, writeRows } from "./packets.js";
import { keyStream, type Mask } from "./ring.js";
import { shareOf } from "./shamir.js";

const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const SEALED_BYTES = 80;
const MIN_NEIGHBOURS = 2;
// One more would get the share at x = 0, which is the secret.
const MAX_NEIGHBOURS = 65_535;

/**
 * A device's messages in secure aggregation (Bonawitz et al. 2017). Call the methods once each, in order.
 * All secrets derive from `root`, so replaying the cluster's responses restores a client after a restart.
 */
export class SecureClient {
    private readonly context: Uint8Array;
    private readonly seed: Uint8Array;
    private readonly sealKey: Uint8Array;
    private readonly maskKey: Uint8Array;
    private readonly neighbours = new Map<number, { sealSecret: Uint8Array; maskKey: Uint8Array }>();
    private readonly received = new Map<number, { sealSecret: Uint8Array; row: Uint8Array }>();
    private threshold = 0;
    private signedSurvivors: number[] = [];

    /** With an identity, the client follows the `active` mode. */
    constructor(
        group: string,
        private readonly device: number,
        private readonly root: Uint8Array,
        private readonly identity?: DeviceIdentity,
    ) {
        this.context = sha256(toUtf8(group));
        this.seed = this.derive(root, "self");
        this.sealKey = this.derive(root, "seal key");
        this.maskKey = this.derive(root, "mask key");
    }

    keys(): Safetensors {
        const keys = concat([
            x25519.getPublicKey(this.sealKey),
            x25519.getPublicKey(this.maskKey),
            this.derive(this.seed, "commitment"),
        ]);
        return this.sign(writeRows(new Safetensors(), "keys", keys.length, [keys]), this.keysStatement(keys));
    }

    shares(response: Safetensors): Safetensors {
        this.readNeighbours(response);

        // Bound to the response, so that a store restored from a backup never seals other shares with the same nonce.
        const bound = concat([this.root, sha256(response.toBytes())]);
        const nonce = this.derive(bound, "nonce").subarray(0, NONCE_BYTES);
        const secrets = concat([this.seed, this.maskKey]);
        const coefficients = new Uint16Array(
            keyStream(this.derive(bound, "coefficients"), secrets.length * (this.threshold - 1)),
        );

        const rows = Array.from(this.neighbours, ([device, { sealSecret }], i) =>
            gcm(this.derive(sealSecret, "sealed shares", this.device, device), nonce).encrypt(
                shareOf(secrets, coefficients, i + 1),
            ),
        );
        return writeRows(writeRows(new Safetensors(), "nonce", NONCE_BYTES, [nonce]), "shares", SEALED_BYTES, rows);
    }

    masks(response: Safetensors): Mask[] {
        const devices = readAscending(response, "devices");
        const rows = readRows(response, "shares", devices.length, NONCE_BYTES + SEALED_BYTES);
        this.ensureThreshold(devices.length, "remain");

        const pairMasks = devices.map((device, i): Mask => {
            const neighbour = this.neighbours.get(device);
            ensure(neighbour, `device ${device} is not its neighbour`);
            this.received.set(device, { sealSecret: neighbour.sealSecret, row: rows[i] });

            const secret = agree(this.maskKey, neighbour.maskKey);
            const key = this.derive(secret, "pair mask", Math.min(this.device, device), Math.max(this.device, device));
            return { key, sign: this.device < device ? 1 : -1 };
        });
        return [{ key: this.derive(this.seed, "self mask"), sign: 1 }, ...pairMasks];
    }

    consistency(response: Safetensors): Safetensors {
        const survivors = readAscending(response, "survivors");
        ensure(survivors.includes(this.device), "it is missing from the survivors");
        this.ensureValidLists(
            survivors.filter((device) => device !== this.device),
            [],
        );

        this.signedSurvivors = survivors;
        return this.sign(new Safetensors(), this.survivorsStatement());
    }

    unmask(response: Safetensors): Safetensors {
        const [survivors, gone] = this.identity
            ? this.confirmedLists(response, this.identity)
            : [readAscending(response, "survivors"), readAscending(response, "gone")];
        this.ensureValidLists(survivors, gone);

        const revealed = new Map<number, Uint8Array>();
        for (const [device, { sealSecret, row }] of this.received) {
            const shares = tryUnseal(this.derive(sealSecret, "sealed shares", device, this.device), row);
            if (!shares) continue;
            if (survivors.includes(device)) revealed.set(device, shares.subarray(0, KEY_BYTES));
            else if (gone.includes(device)) revealed.set(device, shares.subarray(KEY_BYTES));
        }

        const packet = new Safetensors().set("devices", "I64", int64Bytes([...revealed.keys()]), [revealed.size]);
        return writeRows(packet, "shares", KEY_BYTES, [...revealed.values()]);
    }

    private readNeighbours(response: Safetensors): void {
        const devices = readAscending(response, "devices");
        const count = devices.length;
        ensure(
            count >= MIN_NEIGHBOURS && count <= MAX_NEIGHBOURS,
            `it has ${count} neighbours, expected ${MIN_NEIGHBOURS} to ${MAX_NEIGHBOURS}`,
        );
        ensure(!devices.includes(this.device), "it is listed as its own neighbour");

        [this.threshold] = readAscending(response, "threshold");
        const lowest = this.identity ? Math.floor((2 * count) / 3) + 1 : 1;
        ensure(
            this.threshold >= lowest && this.threshold <= count,
            `the threshold is ${this.threshold}, expected ${lowest} to ${count}`,
        );

        const keys = readRows(response, "keys", count, 3 * KEY_BYTES);
        const proofs = this.identity ? readRows(response, "proofs", count, PROOF_BYTES) : [];
        for (const [i, device] of devices.entries()) {
            ensure(
                !this.identity || verify(this.identity, device, this.keysStatement(keys[i]), proofs[i]),
                `device ${device} has not signed its keys`,
            );
            this.neighbours.set(device, {
                sealSecret: agree(this.sealKey, keys[i].subarray(0, KEY_BYTES)),
                maskKey: keys[i].subarray(KEY_BYTES, 2 * KEY_BYTES),
            });
        }
    }

    /** Returns the survivors and dropouts according to the list that enough other devices have signed too. */
    private confirmedLists(response: Safetensors, identity: DeviceIdentity): [number[], number[]] {
        const survivors = this.signedSurvivors.filter((device) => device !== this.device);
        const signers = readAscending(response, "signers");
        const proofs = readRows(response, "proofs", signers.length, PROOF_BYTES);
        const statement = this.survivorsStatement();

        const valid = signers.filter(
            (device, i) => survivors.includes(device) && verify(identity, device, statement, proofs[i]),
        );
        this.ensureThreshold(valid.length, "signed the list of survivors");
        return [survivors, [...this.received.keys()].filter((device) => !survivors.includes(device))];
    }

    private ensureValidLists(survivors: number[], gone: number[]): void {
        this.ensureThreshold(survivors.length, "sent an update");
        ensure(!gone.some((device) => survivors.includes(device)), "the cluster asked for both secrets of a neighbour");
        ensure(
            [...survivors, ...gone].every((device) => this.received.has(device)),
            "the cluster listed an unknown device",
        );
    }

    private ensureThreshold(count: number, predicate: string): void {
        ensure(
            count >= this.threshold,
            `only ${count} of its neighbours ${predicate}, and ${this.threshold} are required`,
        );
    }

    private sign(packet: Safetensors, statement: Uint8Array): Safetensors {
        return this.identity ? writeRows(packet, "proof", PROOF_BYTES, [prove(this.identity, statement)]) : packet;
    }

    private keysStatement(keys: Uint8Array): Uint8Array {
        return concat([toUtf8("oml secure keys 1"), this.context, keys]);
    }

    private survivorsStatement(): Uint8Array {
        return concat([toUtf8("oml secure survivors 1"), this.context, sha256(int64Bytes(this.signedSurvivors))]);
    }

    private derive(secret: Uint8Array, purpose: string, first = 0, second = 0): Uint8Array {
        const info = concat([toUtf8(purpose.padEnd(32, "\0")), this.context, int64Bytes([first, second])]);
        return hkdf(sha256, secret, undefined, info, KEY_BYTES);
    }
}

function agree(privateKey: Uint8Array, publicKey: Uint8Array): Uint8Array {
    try {
        return x25519.getSharedSecret(privateKey, publicKey);
    } catch {
        ensure(false, "a neighbour's public key is invalid");
    }
}

/** A neighbor that sealed garbage loses one share; the round can still succeed. */
function tryUnseal(key: Uint8Array, row: Uint8Array): Uint8Array | undefined {
    try {
        return gcm(key, row.subarray(0, NONCE_BYTES)).decrypt(row.subarray(NONCE_BYTES));
    } catch {
        return undefined;
    }
}
