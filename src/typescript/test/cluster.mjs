// Jobs on the silo that tests/python/test_typescript_device.py provides, and a reference for their linear model.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import * as runtime from "onnxruntime-node";
import { Safetensors } from "../dist/encoding/safetensors.js";
import { Device, MemoryStore } from "../dist/index.js";

export const { OML_URL: url, OML_API_KEY: key } = process.env;
// The weights exceed 1 MiB, so they are transferred in parts.
export const WIDTH = 90_001;
export const CLASSES = ["a", "b", "c"];
export const WORK = { steps: 2, batch: 0, learning_rate: 0.5, max_examples: 100 };

async function request(method, path, body, token = key) {
    const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
    const response = await fetch(`${url}/${path}`, { method, headers, body: JSON.stringify(body) });
    if (!response.ok) assert.fail(await response.text());
    return response;
}

const api = async (method, path, body) => (await request(method, `api/v1/federated/${path}`, body)).json();
const { token: enrolmentToken } = await api("POST", "enrolments", {});
const observer = await (await request("POST", "fl/v1/devices", { secret: "A".repeat(43) }, enrolmentToken)).json();

export class Job {
    name = `typescript-${randomUUID()}`;

    static async submit(context, devices, { model, ...settings }) {
        const job = new Job();
        const output_features = [{ name: "label", type: "category", classes: CLASSES }];
        job.document = {
            name: job.name,
            model: { start: "typescript-linear", register_as: job.name, output_features, ...model },
            cohort: { size: devices, quorum: devices, overprovision: 1 },
            work: WORK,
            secure: { enabled: false },
            stop: { rounds: 100 },
            ...settings,
        };
        await api("POST", "jobs", job.document);
        context.after(async () => (await job.get()).endedAt ?? api("POST", `jobs/${job.name}/cancel`));
        await job.awaitRound(1);
        return job;
    }

    get() {
        return api("GET", `jobs/${this.name}`);
    }

    /** Takes effect after the round that is open. */
    change(settings) {
        return api("PUT", `jobs/${this.name}`, { ...this.document, ...settings });
    }

    async awaitRound(round) {
        for (let job = await this.get(); job.round < round || !job.roundDeadline; job = await this.get()) {
            assert.ok(!job.endedAt, job.error);
            await setTimeout(50);
        }
    }

    /** Returns the weight matrix followed by the bias. */
    async weightsAfter(round) {
        const get = (path) => request("GET", `fl/v1/jobs/${this.name}/${path}`, undefined, observer.token);
        while (true) {
            const model = await (await get("model")).json();
            if (model.round >= round) {
                const file = Safetensors.parse(
                    new Uint8Array(await (await get(`files/${model.weights.sha256}`)).arrayBuffer()),
                );
                return Float64Array.from([...file.floats("weight"), ...file.floats("bias")]);
            }
            await setTimeout(50);
        }
    }

    device(examples, options, Type = Device) {
        const device = new Type({ url, job: this.name, runtime, store: new MemoryStore(), enrolmentToken, ...options });
        device.examples = examples;
        return device;
    }
}

export async function finishRound(device, options) {
    while (true) {
        const outcome = await device.takePart(options);
        if (outcome.accepted) return outcome;
        // The gateway learns of a new round shortly after the job.
        assert.match(outcome.reason, /round|check.in/i);
        await setTimeout(Math.min(300, outcome.retryAfter * 1000));
    }
}

/** Devices differ in their numbers of examples and in their classes. */
export function examplesOf(device) {
    return Array.from({ length: device + 1 }, (_, row) => ({
        x: Float32Array.from({ length: WIDTH }, (_, i) => Math.sin(i * (1 + row + 0.37 * device)) / 300),
        label: CLASSES[(device + (row % 2)) % 3],
    }));
}

function probabilities(weights, x) {
    const scores = CLASSES.map((_, c) =>
        Math.exp(x.reduce((sum, value, i) => sum + value * weights[c * WIDTH + i], weights[3 * WIDTH + c])),
    );
    return scores.map((score) => score / (scores[0] + scores[1] + scores[2]));
}

/** Returns the change that gradient descent on the cross-entropy makes. */
export function referenceDelta(base, examples) {
    let weights = base;
    for (let step = 0; step < WORK.steps; step++) {
        const gradient = new Float64Array(weights.length);
        for (const { x, label } of examples) {
            for (const [c, probability] of probabilities(weights, x).entries()) {
                const error = (probability - (CLASSES[c] === label)) / examples.length;
                for (let i = 0; i < WIDTH; i++) gradient[c * WIDTH + i] += error * x[i];
                gradient[3 * WIDTH + c] += error;
            }
        }
        weights = weights.map((weight, i) => weight - WORK.learning_rate * gradient[i]);
    }
    return subtract(weights, base);
}

export const subtract = (a, b) => a.map((value, i) => value - b[i]);
const norm = (values) => Math.sqrt(values.reduce((sum, value) => sum + value * value, 0));

export function mean(vectors, weights = vectors.map((_, device) => device + 1)) {
    const total = weights.reduce((a, b) => a + b);
    return vectors[0].map((_, i) => vectors.reduce((sum, vector, k) => sum + vector[i] * weights[k], 0) / total);
}

export function assertClose(actual, expected, tolerance = 1e-3) {
    const error = norm(subtract(expected, actual)) / norm(expected);
    assert.ok(error < tolerance, `relative error ${error}`);
}
