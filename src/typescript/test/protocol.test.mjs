// Covers what the conformance kit does not: the mode 'active', React Native's runtime, and lazy examples.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import { concat, int64Bytes, toUtf8 } from "../dist/encoding/bytes.js";
import { MemoryStore } from "../dist/index.js";
import { assertClose, examplesOf, finishRound, Job, mean, referenceDelta, subtract } from "./cluster.mjs";
import * as reactNative from "./react-native.mjs";

const EXAMPLES = [0, 1, 2].map(examplesOf);
const authority = ed25519.keygen();

function identity(device) {
    const privateKey = concat([int64Bytes([device]), new Uint8Array(24)]);
    const statement = concat([
        toUtf8("oml device certificate 1"),
        int64Bytes([device]),
        ed25519.getPublicKey(privateKey),
    ]);
    return { privateKey, certificate: ed25519.sign(statement, authority.secretKey), authority: authority.publicKey };
}

/** Kills the device whenever the silo has handled a request for the first time, and restarts it from its store. */
async function finishDespiteKills(job, examples, store) {
    const counts = new Map();
    while (true) {
        const kill = new AbortController();
        const fatalFetch = async (address, init) => {
            const response = await fetch(address, init);
            const request = `${init.method} ${address} ${init.headers.Range ?? init.headers["Content-Range"]}`;
            counts.set(request, (counts.get(request) ?? 0) + 1);
            if (/ bytes[ =]\d/.test(request)) assert.ok(counts.get(request) <= 2, "a transfer started over");
            if (counts.get(request) === 1) kill.abort();
            kill.signal.throwIfAborted();
            return response;
        };

        try {
            return await finishRound(job.device(examples, { store, identity, fetch: fatalFetch }), kill);
        } catch (error) {
            if (!kill.signal.aborted) throw error;
        }
    }
}

/** Runs a round with each of the settings, and passes its base weights and their change to `check`. */
async function eachRound(job, rounds, takePart, check) {
    for (const [index, settings] of rounds.entries()) {
        await job.awaitRound(index + 1);
        if (rounds[index + 1]) await job.change(rounds[index + 1]);
        const base = await job.weightsAfter(index);
        await Promise.all(takePart());
        await check(base, subtract(await job.weightsAfter(index + 1), base), settings);
    }
}

function assertMasked(actual, expected, tolerance) {
    assertClose([actual.filter(Boolean).length], [actual.length / 4], 0.02);
    assertClose(
        actual,
        expected.map((value, i) => actual[i] && value),
        tolerance,
    );
}

test("secure aggregation sums the updates in both modes and rings, and survives kills", async (context) => {
    const secure = { enabled: true, levels: 1 << 23 };
    const rounds = [
        { secure },
        { secure: { ...secure, mode: "active", ring_bits: 64 }, update: { encoding: "random_mask", share: 0.25 } },
    ];
    const job = await Job.submit(context, 3, rounds[0]);
    const store = new MemoryStore();
    const others = [
        job.device({ length: 2, at: async (index) => EXAMPLES[1][index] }, { identity }),
        job.device(EXAMPLES[2], { identity, runtime: reactNative.runtime }, reactNative.Device),
    ];

    await eachRound(
        job,
        rounds,
        () => [finishDespiteKills(job, EXAMPLES[0], store), ...others.map((device) => finishRound(device))],
        (base, actual, { update }) => {
            (update ? assertMasked : assertClose)(
                actual,
                mean(EXAMPLES.map((examples) => referenceDelta(base, examples))),
            );
        },
    );

    const [[{ label, ...numbers }], [withoutStrings]] = await Promise.all(
        others.map((device) => device.predict(EXAMPLES[0])),
    );
    assert.ok((await others[1].classes()).label.includes(label));
    assert.deepEqual(withoutStrings, numbers);
});
