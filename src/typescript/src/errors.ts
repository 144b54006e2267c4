/** The cluster rejected a request. The device protocol's reference lists the codes and reasons. */
export class ClusterError extends Error {
    override name = "ClusterError";

    constructor(
        message: string,
        readonly status: number,
        readonly code: string,
        readonly reason?: string,
        readonly retryAfter?: number,
    ) {
        super(message);
    }
}

/** No silo could be reached, or all of them were temporarily unavailable. `retryAfter` is in seconds. */
export class OfflineError extends Error {
    override name = "OfflineError";

    constructor(
        message: string,
        readonly retryAfter?: number,
    ) {
        super(message);
    }
}

/** The device cannot or must not do what the job asks. `takePart` and `run` report it as an outcome. */
export class DeclinedError extends Error {
    override name = "DeclinedError";
}

/** The work is suspended, and whatever the store holds of it remains valid. */
export class PausedError extends Error {
    override name = "PausedError";
}

/** An example does not fit the model. */
export class ExampleError extends Error {
    override name = "ExampleError";

    constructor(
        readonly index: number,
        readonly column: string,
        expected: string,
        received: string,
    ) {
        super(`Example ${index}, column '${column}': expected ${expected}, got ${received}.`);
    }
}

export function isNotFound(error: unknown): boolean {
    return error instanceof ClusterError && error.code === "not_found";
}

export function saysForgotten(error: unknown): boolean {
    return error instanceof ClusterError && error.reason === "forgotten";
}

export function describe(value: unknown): string {
    if (value === undefined) return "no value";
    if (typeof value === "string") return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
    if (typeof value !== "object" || value === null || value instanceof Date) return String(value);
    return "length" in value ? `an array of length ${value.length}` : "an object";
}

export function messageOf(error: unknown): string {
    if (!(error instanceof Error)) return String(error);
    return error.cause instanceof Error ? `${error.message} (${error.cause.message})` : error.message;
}
