import { fromJson } from "../encoding/bytes.js";
import { ClusterError, messageOf, OfflineError } from "../errors.js";
import { jittered, sleep, throwIfAborted } from "../scheduling.js";

const TIMEOUT_SECONDS = 15;
const MIN_BYTES_PER_SECOND = 10_000;
// A longer wait is left to the caller, whose background task may have little time.
const MAX_RETRY_SECONDS = 2;
// An app's backend may respond with the same statuses, and codes of its own.
const FINAL_CODES = [
    "invalid_request",
    "invalid_input",
    "unauthorized",
    "not_selected",
    "not_found",
    "conflict",
    "round_closed",
    "plan_outdated",
    "body_too_large",
    "update_rejected",
];

export interface HttpRequest {
    method: string;
    path: string;
    headers?: Record<string, string>;
    body?: Uint8Array | string;
    /** How long the gateway may hold the request before it responds. */
    waitSeconds?: number;
    responseBytes?: number;
    signal?: AbortSignal;
}

export interface HttpResponse {
    status: number;
    headers: Headers;
    body: Uint8Array;
}

/** Sends the protocol's idempotent requests. It stays with one silo until that fails, as uploads in parts require. */
export class Transport {
    private current = 0;

    constructor(
        private readonly urls: readonly string[],
        private readonly customFetch?: (url: string, init: RequestInit) => Promise<Response>,
    ) {}

    async send(request: HttpRequest): Promise<HttpResponse> {
        for (let attempt = 1; ; attempt++) {
            try {
                return await this.sendTo(this.urls[this.current].replace(/\/+$/, ""), request);
            } catch (error) {
                if (!(error instanceof OfflineError)) throw error;
                this.current = (this.current + 1) % this.urls.length;
                if (attempt % this.urls.length !== 0) continue;

                const seconds = error.retryAfter ?? 0.2;
                if (attempt > this.urls.length || seconds > MAX_RETRY_SECONDS) throw error;
                await sleep(jittered(seconds), request.signal);
            }
        }
    }

    private async sendTo(url: string, request: HttpRequest): Promise<HttpResponse> {
        const response = await this.exchange(url, request);
        const { status, headers } = response;
        if (status === 416 && headers.has("OML-Received")) return response;
        if (status < 300 && !headers.get("Content-Type")?.startsWith("text/html")) return response;

        const { error, code, reason } = parseProblem(response.body);
        const retryAfter = Number(headers.get("Retry-After")) || undefined;
        // Proxies and captive portals know nothing about the task, so their responses must not discard it.
        if (!code || !error) {
            throw new OfflineError(
                `${url} responded with HTTP ${status}, but not as an OrleansMl gateway.`,
                retryAfter,
            );
        }
        const isTransient = status === 408 || status === 429 || status >= 500;
        if (isTransient || !FINAL_CODES.includes(code)) throw new OfflineError(error, retryAfter);
        throw new ClusterError(error, status, code, reason, retryAfter);
    }

    private async exchange(url: string, request: HttpRequest): Promise<HttpResponse> {
        const { method, path, headers, body, signal, waitSeconds = 0, responseBytes = 0 } = request;
        throwIfAborted(signal);

        const seconds = Math.round(
            TIMEOUT_SECONDS + waitSeconds + ((body?.length ?? 0) + responseBytes) / MIN_BYTES_PER_SECOND,
        );
        const controller = new AbortController();
        const abort = () => controller.abort();
        const timer = setTimeout(abort, seconds * 1000);
        signal?.addEventListener("abort", abort);

        const isBrowser = typeof indexedDB !== "undefined";
        try {
            const response = await (this.customFetch ?? fetch)(`${url}/fl/v1/${path}`, {
                method,
                headers,
                body: body as BodyInit | undefined,
                signal: controller.signal,
                // A browser would keep a second copy of the model.
                cache: isBrowser ? "no-store" : undefined,
            });
            return {
                status: response.status,
                headers: response.headers,
                body: new Uint8Array(await response.arrayBuffer()),
            };
        } catch (error) {
            throwIfAborted(signal);
            if (controller.signal.aborted) throw new OfflineError(`${url} did not respond within ${seconds} s.`);
            const hint = isBrowser
                ? " If it is online, add this page's origin to OrleansMl:Federated:Devices:Origins."
                : "";
            throw new OfflineError(`${url} cannot be reached: ${messageOf(error)}.${hint}`);
        } finally {
            clearTimeout(timer);
            signal?.removeEventListener("abort", abort);
        }
    }
}

function parseProblem(body: Uint8Array): { error?: string; code?: string; reason?: string } {
    try {
        return fromJson(body) ?? {};
    } catch {
        return {};
    }
}
