// The devices' protocol, docs/reference/device-protocol.md: register, check in, fetch weights, send an update.
import type { Bytes } from "./safetensors.js";

/** Dense layers in a row: each gives activation(W·x + b). */
export interface Network {
    inputs: number;
    scale: number[];
    shift: number[];
    layers: Layer[];
    loss: "softmax" | "sigmoid" | "squared";
}

export interface Layer {
    weight: string;
    bias?: string;
    inputs: number;
    outputs: number;
    activation: "none" | "relu" | "gelu" | "silu" | "tanh" | "sigmoid";
}

export interface Work {
    epochs?: number;
    steps?: number;
    batch: number;
    learningRate: number;
    proximal: number;
    seed: number;
}

export interface Plan {
    model: { tensors: { name: string; shape: number[] }[]; network?: Network };
    work?: Work;
    privacy?: { clip: number };
    evaluate: boolean;
    clusters?: number;
}

/** A part in a round. */
export interface Task {
    task: string;
    job: string;
    round: number;
    plan: Plan;
    base: { sha256: string; bytes: number };
}

/** No work now, and when to ask again. */
export interface NoTask {
    task?: null;
    retryAfterSeconds: number;
    reason: string;
}

/** What the server doesn't take; `code` is a stable word. Status 0: it can't be reached. */
export class Refusal extends Error {
    constructor(
        readonly status: number,
        readonly code: string,
        message: string,
        readonly retryAfterSeconds: number,
    ) {
        super(message);
    }

    /** Whether the same request may be taken later. */
    get isForNow(): boolean {
        return [0, 429, 503, 507].includes(this.status);
    }
}

/** A device as its secret makes it: 32 random bytes, base64url. */
export class Device {
    private token = "";

    /** @param enrolment The token with which an operator lets new devices in; a known one needs none. */
    constructor(
        private readonly url: string,
        private readonly secret: string,
        private readonly labels: Record<string, string>,
        private readonly enrolment = "",
    ) {}

    static newSecret(): string {
        const bytes = crypto.getRandomValues(new Uint8Array(32));
        return btoa(String.fromCharCode(...bytes)).replaceAll("+", "-").replaceAll("/", "_").replace("=", "");
    }

    /** Makes the device known, or renews its token. */
    async register(): Promise<void> {
        const ask = JSON.stringify({ secret: this.secret, labels: this.labels });
        let answer: Response;
        try {
            answer = await this.send("POST", "/devices", ask, {}, this.enrolment);
        } catch (error) {
            if (!(error instanceof Refusal && error.code === "enrolment_expired")) throw error;
            answer = await this.send("POST", "/devices", ask, {}, "");
        }
        this.token = (await answer.json()).token;
    }

    /** Asks for work. */
    async checkIn(job?: string, waitSeconds = 30): Promise<Task | NoTask> {
        return (await this.call("POST", "/check-in", JSON.stringify({ protocol: 1, job, waitSeconds, capabilities: ["clusters"] }))).json();
    }

    /** The weights with which a task begins, safetensors. */
    async weights({ task, base }: Task): Promise<Bytes> {
        const file = new Uint8Array(await (await this.call("GET", `/tasks/${task}/weights`)).arrayBuffer());
        if ((await sha256(file)) !== base.sha256) throw new Error("The weights are not those that were announced.");
        return file;
    }

    /**
     * Sends an update, a large one in parts, and goes on where it broke off for as long as the round takes it.
     * @returns The round in which it counts.
     */
    async sendUpdate({ task }: Task, file: Bytes, partBytes = 1 << 20): Promise<number> {
        const path = `/tasks/${task}/update?sha256=${await sha256(file)}`;
        const total = file.length;
        const headers: Record<string, string> = {};
        let at = 0;
        while (true) {
            const end = Math.min(at + partBytes, total);
            // When all is there, the answer alone is asked for.
            if (total > partBytes) headers["Content-Range"] = `bytes ${at < total ? `${at}-${end - 1}` : "*"}/${total}`;
            try {
                const answer = await this.call("PUT", path, file.subarray(at, end), headers);
                if (answer.status === 200) return (await answer.json()).round;
                at = received(answer);
            } catch (error) {
                // 416: the part doesn't begin where the last one ended.
                if (!(error instanceof Refusal && (error.isForNow || error.status === 416))) throw error;
                await pause(error.retryAfterSeconds);
                if (total > partBytes) at = await this.received(path, at);
            }
        }
    }

    /** How much of an update is there. */
    private async received(path: string, otherwise: number): Promise<number> {
        try {
            return received(await this.call("HEAD", path));
        } catch (error) {
            if (!(error instanceof Refusal && error.isForNow)) throw error;
            return otherwise;
        }
    }

    /** Calls as this device; a token that has ended is renewed. */
    private async call(method: string, path: string, body?: BodyInit, headers: Record<string, string> = {}): Promise<Response> {
        if (this.token === "") await this.register();
        try {
            return await this.send(method, path, body, headers, this.token);
        } catch (error) {
            if (!(error instanceof Refusal && error.status === 401)) throw error;
            await this.register();
            return this.send(method, path, body, headers, this.token);
        }
    }

    private async send(
        method: string,
        path: string,
        body: BodyInit | undefined,
        headers: Record<string, string>,
        token: string,
    ): Promise<Response> {
        const all = new Headers(headers);
        if (token !== "") all.set("Authorization", `Bearer ${token}`);
        if (typeof body === "string") all.set("Content-Type", "application/json");
        const answer = await fetch(`${this.url}/fl/v1${path}`, { method, body, headers: all }).catch((error) => {
            throw new Refusal(0, "unreachable", String(error), 1);
        });
        if (answer.ok) return answer;
        // Only a HEAD's answer has no words.
        const { error = answer.statusText, code = "", reason = code } = await answer.json().catch(() => ({}));
        // A part that goes on elsewhere is sent at once.
        const wait = answer.headers.get("Retry-After") ?? (answer.status === 416 ? 0 : 30);
        throw new Refusal(answer.status, reason, error, Number(wait));
    }
}

/** Resolves after so many seconds. */
export const pause = (seconds: number) => new Promise<void>((done) => setTimeout(done, 1000 * seconds));

const received = (answer: Response) => Number(answer.headers.get("OML-Received"));

async function sha256(bytes: Bytes): Promise<string> {
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", bytes));
    return Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
