import { fromJson, toJson } from "../encoding/bytes.js";
import type { CurrentModel, NoTask, Task } from "../protocol/messages.js";
import { jittered, sleep } from "../scheduling.js";
import type { Store } from "../storage/store.js";

const ENTRY = "last-task";
const MAX_BACKOFF_SECONDS = 30;
const POLL_SECONDS = 5;

/** Decides when a device checks in again. */
export class Pacing {
    private failures = 0;
    /** The unfinished round in which the device has had its task. */
    private awaitedRound?: number;

    constructor(private readonly store: Store) {}

    /** Returns the seconds to wait while offline. They start low, because the steps of secure aggregation are short. */
    backOff(requested?: number): number {
        const seconds = Math.min(MAX_BACKOFF_SECONDS, 1.5 ** this.failures++);
        return requested ? jittered(requested) : seconds * (0.5 + Math.random() / 2);
    }

    resetBackOff(): void {
        this.failures = 0;
    }

    /** `before` is the job's state before the check-in. */
    async recordCheckIn(before: CurrentModel, response: Task | NoTask): Promise<void> {
        if (typeof response.task === "string") await this.store.write(ENTRY, toJson([before.job, response.round]));

        const stored = await this.store.read(ENTRY);
        const [job, round] = stored ? fromJson<[string, number]>(stored) : ["", 0];
        this.awaitedRound = job === before.job && round > before.round ? round : undefined;
    }

    /**
     * Waits as long as the cluster asked, unless the job or the device's own round ends first: a round often ends long
     * before the cluster's estimate. Only a round's participants poll often, so a large population stays spread out.
     */
    async wait(
        seconds: number,
        peek: () => Promise<Pick<CurrentModel, "ended" | "round"> | undefined>,
        signal?: AbortSignal,
    ): Promise<void> {
        const round = this.awaitedRound;
        let remaining = seconds;
        for (let interval = POLL_SECONDS; remaining > interval && this.failures === 0; interval *= round ? 1.1 : 2) {
            await sleep(interval, signal);
            remaining -= interval;

            // The next attempt reports a failure that persists.
            const current = await peek().catch(() => undefined);
            if (current && (current.ended || (round && current.round >= round))) {
                this.awaitedRound = undefined;
                return;
            }
        }
        await sleep(remaining, signal);
    }
}
