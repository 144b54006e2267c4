// Drives the SDK with one JSON command per line: see docs/reference/device-conformance.md.
import { readFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout } from "node:timers/promises";
import * as runtime from "onnxruntime-node";
import { Device } from "../dist/index.js";
import { FolderStore } from "../dist/node.js";

const devices = new Map();
let mayTrain;

function open({ urls, name, folder, headers, bundledModel, examples = [], heldOutExamples = [], ...options }) {
    const device = new Device({
        ...options,
        url: urls,
        [name.includes("@") ? "model" : "job"]: name,
        runtime,
        store: new FolderStore(folder),
        mayTrain: () => mayTrain(),
        bundledModel: bundledModel && (() => readFile(bundledModel)),
        fetch: headers && ((url, init) => fetch(url, { ...init, headers: { ...init.headers, ...headers } })),
    });
    return Object.assign(device, { examples, heldOutExamples });
}

async function wake(device, command, { allow = Number.POSITIVE_INFINITY, pauseSeconds, seconds }) {
    let calls = 0;
    mayTrain = async () => {
        if (pauseSeconds) await setTimeout(pauseSeconds * 1000);
        return ++calls <= allow;
    };

    const signal = seconds === undefined ? undefined : AbortSignal.timeout(Math.ceil(seconds * 1000));
    const outcomes = [];
    try {
        return (await device[command]({ signal, onOutcome: (outcome) => outcomes.push(outcome) })) ?? outcomes.at(-1);
    } catch (error) {
        if (error !== signal?.reason) throw error;
        return { accepted: false, reason: "cancelled" };
    }
}

async function execute({ command, device: id, ...fields }) {
    const device = devices.get(id);
    if (command === "open" || command === "close") {
        await device?.close();
        devices.set(id, command === "open" ? open(fields) : undefined);
        return null;
    }

    if (command === "takePart" || command === "run") return wake(device, command, fields);
    return device[command](command === "predict" ? fields.examples : fields);
}

for await (const line of createInterface({ input: process.stdin })) {
    const request = Object.fromEntries(Object.entries(JSON.parse(line)).filter(([, value]) => value !== null));
    const response = await execute(request).then(
        (result) => ({ result: result ?? null }),
        (error) => ({ error: String(error) }),
    );
    console.log(JSON.stringify(response));
}
