const VARIABLE = "ORT_DISABLE_TELEMETRY";

/** onnxruntime-node starts its telemetry with the process's first session, unless the environment variable is set by then. */
export function disableTelemetry(): void {
    const node = globalThis.process;
    if (!node?.versions?.node || node.env[VARIABLE] !== undefined) return;

    // A worker has a copy of the environment, which native libraries do not see.
    if (node.getBuiltinModule?.("node:worker_threads").isMainThread === false) {
        node.emitWarning(
            `@orleansml/device cannot turn off ONNX Runtime's telemetry from a worker thread. Set ${VARIABLE}=1 for the process.`,
        );
    }
    node.env[VARIABLE] = "1";
}
