/** Awaited between units of work; throws if the work must stop. */
export type Checkpoint = () => Promise<void>;

const YIELD_INTERVAL_MS = 50;

/** React Native's AbortSignal has neither `throwIfAborted` nor `reason`. */
export function throwIfAborted(signal?: AbortSignal): void {
    if (signal?.aborted) {
        throw signal.reason ?? Object.assign(new Error("The call was cancelled."), { name: "AbortError" });
    }
}

export async function sleep(seconds: number, signal?: AbortSignal): Promise<void> {
    throwIfAborted(signal);
    await new Promise<void>((resolve) => {
        const wake = () => {
            clearTimeout(timer);
            signal?.removeEventListener("abort", wake);
            resolve();
        };
        const timer = setTimeout(wake, seconds * 1000);
        signal?.addEventListener("abort", wake);
    });
    throwIfAborted(signal);
}

/** WebAssembly computes without returning to the event loop, so a cancellation would never arrive without these pauses. */
export function cancellationCheckpoint(signal?: AbortSignal): Checkpoint {
    let yielded = performance.now();
    return async () => {
        throwIfAborted(signal);
        if (performance.now() - yielded < YIELD_INTERVAL_MS) return;
        await sleep(0, signal);
        yielded = performance.now();
    };
}

export class Mutex {
    private last: Promise<unknown> = Promise.resolve();

    /** Runs the action after all earlier ones. A caller that is cancelled while it waits leaves at once. */
    async run<T>(action: () => Promise<T>, signal?: AbortSignal): Promise<T> {
        throwIfAborted(signal);
        const earlier = this.last;
        const result = new Promise<void>((resolve) => {
            const wake = () => {
                signal?.removeEventListener("abort", wake);
                resolve();
            };
            signal?.addEventListener("abort", wake);
            void earlier.then(wake);
        }).then(() => {
            throwIfAborted(signal);
            return action();
        });
        this.last = Promise.allSettled([earlier, result]).then(() => undefined);
        return result;
    }
}

/** Keeps devices that fail together from returning together. A long wait can be the appointment for a round. */
export function jittered(seconds: number): number {
    const maxJitterSeconds = 10;
    return seconds + Math.random() * Math.min(seconds / 4, maxJitterSeconds);
}
