import { DeclinedError } from "../errors.js";
import type { GraphInfo, Manifest, PlanModel } from "../protocol/messages.js";
import { type OnnxRuntime, supportsSessionOptions, supportsStrings } from "./runtime.js";
import { predictionColumns, TASK_ENCODERS } from "./tasks.js";
import { DATATYPES } from "./tensors.js";

export function graphOf(model: PlanModel): GraphInfo {
    if (!model.graph) {
        throw new DeclinedError("The job has no training graph, which this SDK needs.");
    }
    return model.graph;
}

/** Returns why the device cannot train the model, if it cannot. */
export function findShortfall(
    model: PlanModel,
    { runtime, memoryBytes, operators }: { runtime: OnnxRuntime; memoryBytes?: number; operators?: readonly string[] },
): string | undefined {
    const graph = graphOf(model);
    // The estimate assumes that a session option turns memory patterns off.
    const needed = graph.memoryBytes * (supportsSessionOptions(runtime) ? 1 : 2);
    if (memoryBytes && needed > memoryBytes) {
        return `The job needs ${needed} bytes of memory, but the device allows ${memoryBytes}.`;
    }

    const missing = operators ? graph.operators.filter((operator) => !operators.includes(operator)) : [];
    return missing.length > 0 ? `The job needs operators that the device lacks: ${missing.join(", ")}.` : undefined;
}

/** Returns the columns without which a model cannot predict. */
export function requiredColumns(manifest: Manifest): string[] {
    return manifest.inputs
        .filter((input) => !input.optional && !input.lossOnly)
        .flatMap(
            (input) => (input.type === "text" && input.encoding && predictionColumns(input.encoding)) || input.name,
        );
}

export function checkManifest(manifest: Manifest, runtime: OnnxRuntime): void {
    if (![1, 2, 3, 4, 5].includes(manifest.format)) {
        throw new DeclinedError(`The model has format ${manifest.format}, expected 1 to 5. Update @orleansml/device.`);
    }

    for (const { name, type, datatype } of manifest.inputs) {
        if (!["tensor", "text", "image", "mask"].includes(type) || !(datatype in DATATYPES)) {
            throw new DeclinedError(
                `The input '${name}' is a ${type} of ${datatype}, which @orleansml/device does not support.`,
            );
        }
    }

    for (const input of manifest.inputs) {
        if (input.type === "text" && input.encoding && !TASK_ENCODERS.has(input.encoding.type)) {
            throw new DeclinedError(
                `The model's task is ${input.encoding.type}, expected one of: ${[...TASK_ENCODERS.keys()].join(", ")}. Update @orleansml/device.`,
            );
        }
    }

    for (const { name, datatype } of [...manifest.inputs, ...manifest.targets]) {
        if (datatype === "BYTES" && !supportsStrings(runtime)) {
            throw new DeclinedError(
                `The column '${name}' is a string tensor, which onnxruntime-react-native does not support.`,
            );
        }
    }
}
