import { fromJson, hashOf, toJson } from "../encoding/bytes.js";
import { ClusterError, OfflineError } from "../errors.js";
import type { DeviceOptions } from "../options.js";
import { randomBytes } from "../random.js";
import type { Checkpoint } from "../scheduling.js";
import type { AliasedModel, CurrentModel, FileInfo, NoTask, Task } from "./messages.js";
import type { HttpRequest, HttpResponse, Transport } from "./transport.js";

const CAPABILITIES = ["graph", "int8", "int4", "top_k", "random_mask", "control", "noise", "clusters", "secure"];
const JSON_CONTENT = { "Content-Type": "application/json" };
const BINARY_CONTENT = { "Content-Type": "application/octet-stream" };
const STEP_WAIT_SECONDS = 15;
const UPLOAD_PART_BYTES = 1 << 20;
const MAX_UPLOAD_RESTARTS = 3;

interface Enrolment {
    device: number;
    token: string;
    /** A hash of the labels and the enrolment token. If either changes, the device registers again. */
    settings: string;
}

/** The protocol's routes, for the duration of one call of a device. */
export class Connection {
    private enrolment?: Enrolment;
    private readonly path: string;

    constructor(
        private readonly transport: Transport,
        private readonly options: DeviceOptions,
        private readonly name: string,
        readonly checkpoint: Checkpoint,
        private readonly signal?: AbortSignal,
    ) {
        this.path = `${name.includes("@") ? "models" : "jobs"}/${encodeURIComponent(name)}`;
    }

    forJob(job: string): Connection {
        return new Connection(this.transport, this.options, job, this.checkpoint, this.signal);
    }

    /** Reuses the stored token, because each registration costs the cluster a database write. */
    async enrol(): Promise<Enrolment> {
        if (!this.enrolment) {
            const stored = await this.options.store.read("enrolment");
            this.enrolment = stored && fromJson<Enrolment>(stored);
        }
        return this.enrolment?.settings === (await this.settings()) ? this.enrolment : this.register();
    }

    async currentModel(): Promise<CurrentModel> {
        return fromJson((await this.send({ method: "GET", path: `${this.path}/model` })).body);
    }

    async aliasedModel(): Promise<AliasedModel> {
        return fromJson((await this.send({ method: "GET", path: this.path })).body);
    }

    async forget(): Promise<string | undefined> {
        const { body } = await this.send({ method: "POST", path: "forget", headers: JSON_CONTENT, body: "{}" });
        return fromJson<{ warning?: string | null }>(body).warning ?? undefined;
    }

    async checkIn(
        waitSeconds: number,
        forExamples: string[] = [],
        decline?: { reason: string; column?: string },
    ): Promise<Task | NoTask> {
        const { memoryBytes, operators, identity } = this.options;
        const capabilities = [...CAPABILITIES, ...forExamples];
        if (identity) capabilities.push("secure_active");
        if (decline) capabilities.push("measure_only");

        const job = this.name;
        const declined = decline && { reason: decline.reason, column: decline.column };
        const body = JSON.stringify({ protocol: 1, job, capabilities, memoryBytes, operators, waitSeconds, declined });
        return fromJson(
            (await this.send({ method: "POST", path: "check-in", headers: JSON_CONTENT, body, waitSeconds })).body,
        );
    }

    readFile(file: FileInfo, start: number, end: number): Promise<Uint8Array> {
        return this.readRange(`${this.path}/files/${file.sha256}`, start, end);
    }

    readWeights(task: Task, start: number, end: number): Promise<Uint8Array> {
        return this.readRange(`tasks/${task.task}/weights`, start, end);
    }

    /** Returns either a delta against the earlier weights, or the entire file. */
    async readWeightsSince(task: Task, earlier: FileInfo): Promise<Uint8Array> {
        const path = `tasks/${task.task}/weights?from=${earlier.sha256}`;
        return (await this.send({ method: "GET", path, responseBytes: task.base.bytes })).body;
    }

    /** Returns once the update has been accepted. */
    async upload(task: Task, update: Uint8Array): Promise<void> {
        const path = `tasks/${task.task}/update?sha256=${await hashOf(update)}`;
        const total = update.length;
        // An empty last part asks where to resume. Unlike HEAD, it also gets an error's body or an earlier acceptance.
        let offset = total > UPLOAD_PART_BYTES ? total : 0;

        for (let restarts = 0; restarts <= MAX_UPLOAD_RESTARTS;) {
            await this.checkpoint();
            const body = update.subarray(offset, offset + UPLOAD_PART_BYTES);
            const range = body.length > 0 ? `${offset}-${offset + body.length - 1}` : "*";
            const headers =
                body.length === total
                    ? BINARY_CONTENT
                    : { ...BINARY_CONTENT, "Content-Range": `bytes ${range}/${total}` };

            const response = await this.send({ method: "PUT", path, headers, body }).catch((error) => {
                if (!(error instanceof ClusterError && error.reason === "checksum")) throw error;
            });
            if (response?.status === 200) return;

            const received = Number(response?.headers.get("OML-Received")) || 0;
            if (received <= offset) restarts++;
            offset = received;
        }
        throw new OfflineError(
            "The upload restarted repeatedly. A load balancer must send all parts of an upload to the same silo.",
        );
    }

    async sendStep(task: Task, step: string, body: Uint8Array): Promise<void> {
        await this.send({ method: "PUT", path: `tasks/${task.task}/steps/${step}`, headers: BINARY_CONTENT, body });
    }

    async awaitStep(task: Task, step: string): Promise<Uint8Array> {
        while (true) {
            const response = await this.send({
                method: "GET",
                path: `tasks/${task.task}/steps/${step}`,
                waitSeconds: STEP_WAIT_SECONDS,
            });
            if (response.status !== 202) return response.body;
        }
    }

    private async readRange(path: string, start: number, end: number): Promise<Uint8Array> {
        await this.checkpoint();
        const headers = { Range: `bytes=${start}-${end - 1}` };
        return (await this.send({ method: "GET", path, headers, responseBytes: end - start })).body;
    }

    private async send(request: HttpRequest): Promise<HttpResponse> {
        const { token } = await this.enrol();
        try {
            return await this.sendWith(token, request);
        } catch (error) {
            if (!isUnauthorized(error)) throw error;
            return this.sendWith((await this.register()).token, request);
        }
    }

    private sendWith(token: string | undefined, request: HttpRequest): Promise<HttpResponse> {
        const headers = token ? { ...request.headers, Authorization: `Bearer ${token.trim()}` } : request.headers;
        return this.transport.send({ ...request, headers, signal: this.signal });
    }

    private settings(): Promise<string> {
        return hashOf(toJson([this.options.labels, this.options.enrolmentToken]));
    }

    async register(rejoin?: true): Promise<Enrolment> {
        const { store, labels = {}, attestation, enrolmentToken } = this.options;
        const stored = await store.read("secret");
        const secret = stored ?? randomBytes(32);
        if (!stored) await store.write("secret", secret);

        const encoded = btoa(String.fromCharCode(...secret))
            .replace(/\+/g, "-")
            .replace(/\//g, "_")
            .replace(/=/g, "");
        const request = {
            method: "POST",
            path: "devices",
            headers: JSON_CONTENT,
            body: JSON.stringify({ secret: encoded, labels, attestation, rejoin }),
        };
        const response = await this.sendWith(enrolmentToken, request).catch((error) => {
            // An enrolled device outlives the enrolment token that came with its app.
            if (!(this.enrolment && enrolmentToken && isUnauthorized(error))) throw error;
            return this.sendWith(undefined, request);
        });

        const { device, token } = fromJson<Enrolment>(response.body);
        this.enrolment = { device, token, settings: await this.settings() };
        await store.write("enrolment", toJson(this.enrolment));
        return this.enrolment;
    }
}

function isUnauthorized(error: unknown): boolean {
    return error instanceof ClusterError && error.status === 401;
}
