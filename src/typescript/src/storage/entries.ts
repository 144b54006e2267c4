import { fromJson, toJson } from "../encoding/bytes.js";
import type { Store } from "./store.js";

export const FORGOTTEN = "forgotten";
export const CURRENT_JOB = "current-job";

// A store may also hold entries of the app. The secret stays, because the cluster ties a block and the privacy limits to it.
const ERASED_NAMES =
    /^(enrolment|model|alias-(version|reason|recent|jobs)|current-job|round|task-checkpoint|last-task)(\.tmp)?$/;
const ERASED_KINDS = /^(file|state|lineage|pinned|trained)-[0-9a-f]{64}/;

export async function readJson<T>(store: Store, name: string): Promise<T | undefined> {
    const stored = await store.read(name);
    return stored && fromJson<T>(stored);
}

export async function removeWhere(store: Store, matches: (name: string) => boolean): Promise<void> {
    for (const name of (await store.list()).filter(matches)) await store.remove(name);
}

export async function isForgotten(store: Store): Promise<boolean> {
    return Boolean(await store.read(FORGOTTEN));
}

/** The marker comes first, so that the next call finishes an interrupted erasure. */
export async function erase(store: Store): Promise<void> {
    await store.write(FORGOTTEN, toJson(true));
    await removeWhere(store, (name) => ERASED_NAMES.test(name));
    await removeWhere(store, (name) => ERASED_KINDS.test(name));
}
