import type { OnnxRuntime } from "./runtime.js";

const ERROR_FILTERS = ["validation", "out-of-memory", "internal"];

/** The part of a GPUDevice that is used here. */
interface Gpu {
    createBindGroup(descriptor: unknown): unknown;
    pushErrorScope(filter: string): void;
    popErrorScope(): Promise<{ message: string } | null>;
}

/**
 * Runs a session that was created for WebGPU, and throws unless the GPU did the work without an error.
 * The runtime silently gives operators that it cannot place to the CPU, and WebGPU's errors leave buffers unwritten.
 */
export async function runOnGpu<T>(runtime: OnnxRuntime, run: () => Promise<T>): Promise<T> {
    const gpu = (await (runtime.env as { webgpu?: { device?: unknown } }).webgpu?.device) as Gpu | undefined;
    if (!gpu) throw new Error("the runtime has no WebGPU device; only onnxruntime-web in a browser has one");

    // The runtime does not report its placement, but it binds the buffers of each shader that it dispatches.
    let shaders = 0;
    const { createBindGroup } = gpu;
    gpu.createBindGroup = (descriptor) => {
        shaders++;
        return createBindGroup.call(gpu, descriptor);
    };
    for (const filter of ERROR_FILTERS) gpu.pushErrorScope(filter);

    const [result] = await Promise.allSettled([run()]);
    gpu.createBindGroup = createBindGroup;
    const error = (await Promise.all(ERROR_FILTERS.map(() => gpu.popErrorScope()))).find(Boolean);

    if (result.status === "rejected") throw result.reason;
    if (error) throw new Error(error.message);
    if (shaders === 0) throw new Error("it ran none of the graph's operators");
    return result.value;
}
