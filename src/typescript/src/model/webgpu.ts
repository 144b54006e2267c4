import type { OnnxRuntime } from "./runtime.js";

const ERROR_FILTERS = ["validation", "out-of-memory", "internal"];

/** The part of a GPUDevice that is used here. */
interface Gpu {
    createBindGroup(descriptor: unknown): unknown;
    createBuffer(descriptor: unknown): GpuBuffer;
    pushErrorScope(filter: string): void;
    popErrorScope(): Promise<{ message: string } | null>;
}

interface GpuBuffer {
    readonly size: number;
    mapAsync(...range: number[]): Promise<void>;
    getMappedRange(offset?: number, size?: number): ArrayBuffer;
}

/**
 * Runs a session that was created for WebGPU, and throws unless the GPU did the work without an error.
 * The runtime silently gives operators that it cannot place to the CPU, and WebGPU's errors leave buffers unwritten.
 */
export async function runOnGpu<T>(runtime: OnnxRuntime, run: () => Promise<T>): Promise<T> {
    const gpu = (await (runtime.env as { webgpu?: { device?: unknown } }).webgpu?.device) as Gpu | undefined;
    if (!gpu) throw new Error("the runtime has no WebGPU device; only onnxruntime-web in a browser has one");

    const { createBindGroup, createBuffer } = gpu;
    const errors: unknown[] = [];
    let shaders = 0;
    // The runtime does not report its placement, but it binds the buffers of each shader that it dispatches.
    gpu.createBindGroup = (descriptor) => {
        shaders++;
        return createBindGroup.call(gpu, descriptor);
    };
    gpu.createBuffer = (descriptor) => deferReadErrors(createBuffer.call(gpu, descriptor), errors);
    for (const filter of ERROR_FILTERS) gpu.pushErrorScope(filter);

    const [result] = await Promise.allSettled([run()]);
    Object.assign(gpu, { createBindGroup, createBuffer });
    for (const error of await Promise.all(ERROR_FILTERS.map(() => gpu.popErrorScope()))) {
        if (error) errors.unshift(new Error(error.message));
    }

    if (errors.length > 0) throw errors[0];
    if (result.status === "rejected") throw result.reason;
    if (shaders === 0) throw new Error("it ran none of the graph's operators");
    return result.value;
}

/** If a read fails, as on a lost GPU, the runtime never finishes its run, and blocks the CPU's too. So it gets zeros. */
function deferReadErrors(buffer: GpuBuffer, errors: unknown[]): GpuBuffer {
    const { mapAsync } = buffer;
    buffer.mapAsync = (...range) =>
        mapAsync.apply(buffer, range).catch((error) => {
            errors.push(error);
            buffer.getMappedRange = (offset = 0, size = buffer.size - offset) => new ArrayBuffer(size);
        });
    return buffer;
}
