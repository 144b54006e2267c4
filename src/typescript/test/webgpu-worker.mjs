// One device of webgpu-device.mjs. `fault` names what goes wrong with its GPU.
import * as ort from "onnxruntime-web";
import { Device, MemoryStore } from "../dist/index.js";

function runtimeWith(fault) {
    let runs = 0;
    const create = async (model, options) => {
        if (!options.executionProviders) return ort.InferenceSession.create(model, options);

        const session = await ort.InferenceSession.create(model, options);
        const idle =
            fault === "idle" &&
            (await ort.InferenceSession.create(model, { ...options, executionProviders: ["wasm"] }));
        const run = session.run.bind(session);
        session.run = async (feeds, names) => {
            if (idle) return idle.run(feeds, names);
            // The first run is the check, and the second the first step.
            if (++runs === 3 && fault === "lost") ort.env.webgpu.device.destroy();

            const outputs = await run(feeds, names);
            if (fault === "wrong") {
                const { data } = outputs[names.findLast((name) => name.startsWith("gradient/"))];
                data.set(data.map((value) => 1.01 * value));
            }
            return outputs;
        };
        return session;
    };
    if (fault === "missing") navigator.gpu.requestAdapter = async () => null;
    return fault ? { ...ort, InferenceSession: { create } } : ort;
}

self.onmessage = async ({ data: { examples, fault, ...options } }) => {
    try {
        const device = new Device({
            ...options,
            provider: "webgpu",
            runtime: runtimeWith(fault),
            store: new MemoryStore(),
        });
        device.examples = examples;
        for (let outcome = await device.takePart(); !outcome.accepted; outcome = await device.takePart()) {
            // The gateway learns of a new round shortly after the job.
            if (!/round|check.in/i.test(outcome.reason)) throw new Error(outcome.reason);
            await new Promise((resolve) => setTimeout(resolve, 500));
        }
        self.postMessage(device.provider);
    } catch (error) {
        self.postMessage({ error: String(error) });
    }
};
