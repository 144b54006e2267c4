import { Safetensors } from "../encoding/safetensors.js";
import type { Store } from "../storage/store.js";
import type { CheckedRows } from "./screening.js";
import type { Tensors } from "./tensors.js";
import type { Scores } from "./training.js";

const ENTRY = "task-checkpoint";
// The system may end an app without notice.
const SAVE_INTERVAL_MS = 5000;

interface WorkDone {
    steps: number;
    rows?: CheckedRows;
    scores?: Scores;
}

/** The work done for a task, which a later wake-up continues. Without a store, it lasts for one call. */
export class Progress {
    readonly done: WorkDone;
    private savedAt = performance.now();

    constructor(
        private readonly store?: Store,
        private readonly file = new Safetensors(),
    ) {
        this.done = file.metadata.done ? JSON.parse(file.metadata.done) : { steps: 0 };
    }

    static async open(store: Store, task: string): Promise<Progress> {
        const stored = await store.read(ENTRY);
        try {
            const file = stored && Safetensors.parse(stored);
            if (file?.metadata.task === task) return new Progress(store, file);
        } catch {
            // A damaged checkpoint costs only its progress.
        }
        return new Progress(store, new Safetensors({ task }));
    }

    static discard(store: Store): Promise<void> {
        return store.remove(ENTRY);
    }

    /** Restores the weights, and saves these arrays from now on. */
    resume(weights: Tensors<Float32Array>): void {
        for (const [name, { data }] of weights) {
            if (this.file.has(name)) data.set(this.file.floats(name));
            this.file.set(name, "F32", data);
        }
    }

    async saveIfDue(): Promise<void> {
        if (performance.now() - this.savedAt >= SAVE_INTERVAL_MS) await this.save();
    }

    async save(): Promise<void> {
        this.file.metadata.done = JSON.stringify(this.done);
        await this.store?.write(ENTRY, this.file.toBytes());
        this.savedAt = performance.now();
    }
}
