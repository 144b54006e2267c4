import { Safetensors } from "../encoding/safetensors.js";
import { copyPersonal } from "../model/model-weights.js";
import type { Task } from "../protocol/messages.js";
import type { Store } from "../storage/store.js";

const ENTRY = "round";

export interface RoundInfo {
    job: string;
    task: Task;
    examples: number;
    /** The store entry that receives the round's `state` once the update has been accepted. A measurement has none. */
    stateEntry?: string;
    /** The entry that receives the state's personal weights, which outlive the job. */
    lineageEntry?: string;
    skipped?: number;
    warnings?: string[];
}

/** A journal of a trained round. It is one store entry, so its update and its secrets always belong together. */
export class PendingRound {
    readonly info: RoundInfo;

    private constructor(
        private readonly store: Store,
        private readonly journal: Safetensors,
    ) {
        this.info = JSON.parse(journal.metadata.info);
    }

    static async load(store: Store): Promise<PendingRound | undefined> {
        const stored = await store.read(ENTRY);
        return stored && new PendingRound(store, Safetensors.parse(stored));
    }

    static async create(store: Store, info: RoundInfo, update: Uint8Array, state: Safetensors): Promise<PendingRound> {
        const journal = new Safetensors({ info: JSON.stringify(info) })
            .set("update", "U8", update)
            .set("state", "U8", state.toBytes());
        await store.write(ENTRY, journal.toBytes());
        return new PendingRound(store, journal);
    }

    /** The update file, or with secure aggregation the float32 values that are to be masked. */
    get update(): Uint8Array {
        return this.journal.get("update", "U8").bytes;
    }

    has(name: string): boolean {
        return this.journal.has(name);
    }

    /** Returns the recorded value, or else produces it and records it before anything can depend on it. */
    async once(name: string, produce: () => Promise<Uint8Array>): Promise<Uint8Array> {
        if (!this.has(name)) await this.store.write(ENTRY, this.journal.set(name, "U8", await produce()).toBytes());
        return this.journal.get(name, "U8").bytes;
    }

    /** Keeps the personal weights, control variate and residual. Repeating it after a crash changes nothing. */
    async commit(): Promise<void> {
        const { stateEntry, lineageEntry } = this.info;
        const state = this.journal.get("state", "U8").bytes;
        const personal = copyPersonal(Safetensors.parse(state), new Safetensors());
        if (lineageEntry && personal.tensors.size > 0) await this.store.write(lineageEntry, personal.toBytes());
        if (stateEntry) await this.store.write(stateEntry, state);
    }

    discard(): Promise<void> {
        return this.store.remove(ENTRY);
    }
}
