import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { suite, test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import * as runtime from "onnxruntime-node";
import { concat, fromJson, int64Bytes, toJson, toUtf8 } from "../dist/encoding/bytes.js";
import { MemoryStore } from "../dist/index.js";
import {
    assertClose,
    examplesOf,
    finishRound,
    Job,
    mean,
    norm,
    probabilities,
    referenceDelta,
    subtract,
    url,
    WIDTH,
    WORK,
} from "./cluster.mjs";
import * as reactNative from "./react-native.mjs";

const EXAMPLES = [0, 1, 2].map(examplesOf);
const offline = () => Promise.reject(new Error("no network"));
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

function direction(values) {
    const length = norm(values);
    return values.map((value) => value / length);
}

function assertMasked(actual, expected, tolerance) {
    assertClose([actual.filter(Boolean).length], [actual.length / 4], 0.02);
    assertClose(
        actual,
        expected.map((value, i) => actual[i] && value),
        tolerance,
    );
}

suite("with a silo", { concurrency: true }, () => {
    test("FedProx equals the reference in every encoding, and survives kills", async (context) => {
        const job = await Job.submit(context, 1, { strategy: { type: "fedprox", proximal: 0.4 } });
        const sparse = ["random_mask", "top_k", "top_k"].map((encoding) => ({ encoding, share: 0.25 }));
        const rounds = [{}, { encoding: "int8" }, { encoding: "int4" }, ...sparse].map((update) => ({ update }));
        const store = new MemoryStore();
        let residual = new Float64Array(3 * WIDTH + 3);

        await eachRound(
            job,
            rounds,
            () => [finishDespiteKills(job, EXAMPLES[1], store)],
            (base, actual, { update: { encoding } }) => {
                const expected = referenceDelta(base, EXAMPLES[1], (weight, i) => 0.4 * (weight - base[i]));
                if (encoding === "random_mask") return assertMasked(actual, expected);
                if (encoding !== "top_k") return assertClose(actual, expected, { int8: 0.02, int4: 0.25 }[encoding]);

                const total = expected.map((value, i) => value + residual[i]);
                const cutoff = total
                    .map(Math.abs)
                    .sort()
                    .at(-Math.ceil(total.length / 4));
                assertClose(
                    actual,
                    total.map((value) => (Math.abs(value) >= cutoff ? value : 0)),
                    0.02,
                );
                residual = subtract(total, actual);
            },
        );

        assert.equal(
            (await store.list()).filter((name) => /^file-.*-1$/.test(name)).length,
            1,
            "old weights are evicted",
        );
    });

    test("SCAFFOLD with a personal bias equals the reference, also in offline predictions", async (context) => {
        const job = await Job.submit(context, 2, { model: { personal: ["bias"] }, strategy: { type: "scaffold" } });
        const stores = [new MemoryStore(), new MemoryStore()];
        const biases = [];
        const shared = (values) => values.slice().fill(0, -3);
        const personalize = (weights, k) =>
            weights.map((value, i) => (i >= 3 * WIDTH && biases[k] ? biases[k][i - 3 * WIDTH] : value));
        let controls = stores.map(() => new Float64Array(3 * WIDTH + 3));

        await eachRound(
            job,
            [{}, {}],
            () => stores.map((store, k) => finishRound(job.device(EXAMPLES[k], { store }))),
            async (base, actual) => {
                const common = job.controls.at(-2);
                const deltas = controls.map((own, k) => {
                    const start = personalize(base, k);
                    const delta = referenceDelta(start, EXAMPLES[k], (_, i) => common[i] - own[i]);
                    biases[k] = start.map((value, i) => value + delta[i]).slice(-3);
                    return shared(delta);
                });
                assertClose(actual, mean(deltas, [1, 1]));
                const changes = deltas.map((delta) =>
                    delta.map((value, i) => -common[i] - value / (WORK.steps * WORK.learning_rate)),
                );
                controls = controls.map((own, k) => own.map((value, i) => value + changes[k][i]));
                // Each round's change is divided by the number of enrolled devices, which other tests raise meanwhile.
                assertClose(direction(subtract(job.controls.at(-1), common)), direction(mean(changes, [1, 1])));
            },
        );

        await job.device([], { store: stores[1] }).refresh();
        const [prediction] = await job.device([], { store: stores[1], fetch: offline }).predict(EXAMPLES[1]);
        assertClose(
            prediction.label_probabilities,
            probabilities(personalize(await job.weightsAfter(2), 1), EXAMPLES[1][0].x),
        );
    });

    test("secure aggregation sums the updates in both modes and rings, and survives kills", async (context) => {
        const secure = { enabled: true, levels: 1 << 23 };
        const rounds = [
            { secure },
            { secure: { ...secure, mode: "active", ring_bits: 64 }, update: { encoding: "random_mask", share: 0.25 } },
        ];
        const job = await Job.submit(context, 3, rounds[0]);
        const store = new MemoryStore();
        const others = [
            job.device(EXAMPLES[1], { identity }),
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

    test("local privacy clips and adds the planned noise", async (context) => {
        const job = await Job.submit(context, 1, { privacy: { type: "local", epsilon: 100, noise: 2, clip: 0.0001 } });
        const base = await job.weightsAfter(0);

        await finishRound(job.device(EXAMPLES[0]));

        // Without clipping, the update would be much longer than the noise.
        const change = subtract(await job.weightsAfter(1), base);
        assertClose([norm(change) / Math.sqrt(change.length)], [0.0002], 0.02);
    });

    test("a device declines, pauses, is cancelled and fails over", async (context) => {
        const job = await Job.submit(context, 1, { stop: { rounds: 1 } });
        const reason = async (options, examples = EXAMPLES[0]) =>
            (await job.device(examples, options).takePart()).reason;
        const broken = { ...runtime, InferenceSession: { create: () => Promise.reject(new Error("no kernel")) } };

        assert.match(await reason({ memoryBytes: 1000 }), /needs \d+ bytes of memory/);
        assert.match(await reason({ operators: ["Add"] }), /lacks: .*Softmax/);
        assert.match(await reason({ runtime: broken }), /cannot load.*no kernel/);
        assert.match(await reason({ mayTrain: () => false, fetch: offline }), /mayTrain/);
        assert.match(await reason({ fetch: offline }), /cannot be reached/);
        assert.match(await reason({}, []), /no examples/);
        await assert.rejects(reason({ enrolmentToken: "wrong" }), { status: 401 });
        await assert.rejects(reason({ job: "unknown" }), { status: 404 });
        await assert.rejects(
            reason({}, [...EXAMPLES[0], { x: [1, 2] }]),
            /Example 1, column 'x'.*\[90001\], got shape \[2\]/,
        );

        const store = new MemoryStore();
        for (const how of ["signal", "mayTrain"]) {
            const stop = new AbortController();
            const lazy = {
                length: 2,
                at: async (index) => {
                    if (index === 1) stop.abort();
                    return EXAMPLES[1][index];
                },
            };
            const device = job.device(lazy, { store, mayTrain: () => how === "signal" || !stop.signal.aborted });
            await assert.rejects(
                finishRound(device, how === "signal" ? stop : {}),
                how === "signal" ? /AbortError/ : /mayTrain/,
            );
        }

        const dead = createServer((request) => request.destroy())
            .listen(0, "127.0.0.1")
            .unref();
        await once(dead, "listening");

        await store.write(
            (await store.list()).find((name) => name.endsWith("-1")),
            toUtf8("damaged"),
        );
        const device = job.device(EXAMPLES[1], {
            store,
            url: [`http://127.0.0.1:${dead.address().port}`, url],
            enrolmentToken: "expired",
        });

        assert.match((await device.takePart()).reason, /damaged/);
        await store.write("enrolment", toJson({ ...fromJson(await store.read("enrolment")), token: "omld_expired" }));
        await device.run();
        const [prediction] = await device.predict(EXAMPLES[1]);
        assertClose(prediction.label_probabilities, probabilities(await job.weightsAfter(1), EXAMPLES[1][0].x));
    });
});
