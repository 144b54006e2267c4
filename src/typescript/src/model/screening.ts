// Finds the examples that fit a model. An app's rows may date from any of its earlier versions.

import { DeclinedError, ExampleError } from "../errors.js";
import type { Plan } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { countExamples, type Example, type Examples, isAbsent, type Value } from "./examples.js";
import { findFlags } from "./flags.js";
import type { Model } from "./model.js";
import type { Progress } from "./progress.js";
import type { Tensors } from "./tensors.js";

const ROWS_PER_CHECK = 32;
const MAX_REPORTED_COLUMNS = 15;
const MAX_FLAGS = 32;

/** The reason why a device cannot train. The message may quote a value, so only the app gets it. */
export interface Decline {
    message: string;
    reason: "missing_column" | "invalid_examples" | "no_examples" | "unsupported_model";
    column?: string;
}

export const NO_EXAMPLES: Decline = { message: "The device has no examples.", reason: "no_examples" };

export interface CheckedRows {
    count: number;
    checked: number;
    skipped: number[];
    /** The skipped examples for each key of the update's metadata. */
    faults: Record<string, number>;
    /** Likewise, the usable examples with a doubtful value. */
    flags?: Record<string, number>;
    firstError?: string;
    /** The optional columns that no usable example has had so far. */
    absent: string[];
}

type Reading = { row: Tensors; error?: undefined } | { row?: undefined; error: ExampleError };

export interface Screening {
    usable: Examples;
    skipped: number;
    warnings: string[];
    /** The skipped and flagged examples for each key of the update's metadata. */
    counts: Record<string, number>;
}

/** Returns why no example is usable. It stops at the first usable one, because a check-in may get no task. */
export async function findDecline(
    model: Model,
    examples: Examples,
    checkpoint: Checkpoint,
): Promise<Decline | undefined> {
    let decline = NO_EXAMPLES;
    for (let index = 0; index < countExamples(examples); index++) {
        const example = await examples.at(index);
        const { error } = tryRead(model, example, index);
        if (!error) return undefined;

        const reason = cellOf(example, error.column) === undefined ? "missing_column" : "invalid_examples";
        if (decline.reason !== reason && decline.reason !== "invalid_examples") {
            const message = `None of the device's examples fits the model. ${error.message}`;
            decline = { message, reason, column: error.column };
        }
        if ((index + 1) % ROWS_PER_CHECK === 0) await checkpoint();
    }
    return decline;
}

/** Checks all examples, from where an earlier wake-up left off. */
export async function screen(
    model: Model,
    given: Examples,
    progress: Progress,
    checkpoint: Checkpoint,
): Promise<Screening> {
    const count = countExamples(given);
    // The app may change its array during the round.
    const examples: Examples = Array.isArray(given) ? given.slice() : given;
    if (progress.done.rows?.count !== count) {
        const absent = model.manifest.inputs.filter((input) => input.optional).map(({ name }) => name);
        progress.done.rows = { count, checked: 0, skipped: [], faults: {}, absent };
    }

    const { rows } = progress.done;
    while (rows.checked < count) {
        check(model, await examples.at(rows.checked), rows);
        rows.checked++;
        if (rows.checked % ROWS_PER_CHECK !== 0) continue;

        await progress.saveIfDue();
        await checkpoint();
    }

    const skipped = new Set(rows.skipped);
    const indices = Array.from({ length: count }, (_, index) => index).filter((index) => !skipped.has(index));
    if (indices.length === 0) {
        throw new DeclinedError(`The device has no examples that fit the model. ${rows.firstError ?? ""}`.trim());
    }

    const absent = rows.absent.map((name) => `No example has the column '${name}', so it counts as missing.`);
    return {
        usable: { length: indices.length, at: (position) => examples.at(indices[position]) as Example },
        skipped: skipped.size,
        warnings: rows.firstError ? [rows.firstError, ...absent] : absent,
        counts: { ...rows.faults, ...rows.flags },
    };
}

/** Returns the counts for the job's operator. Neither noise nor masks would protect them. */
export function metadataOf({ counts }: Screening, plan: Plan): Record<string, string> {
    if (plan.privacy || plan.secure) return {};
    return Object.fromEntries(Object.entries(counts).map(([key, count]) => [key, `${count}`]));
}

function check(model: Model, example: Example | undefined, rows: CheckedRows): void {
    const { row, error } = tryRead(model, example, rows.checked);
    if (!error) {
        countFlags(findFlags(model.manifest, row), rows);
        rows.absent = rows.absent.filter((name) => cellOf(example, name) === undefined);
        return;
    }

    let key = `skipped.${isAbsent(cellOf(example, error.column)) ? "missing" : "invalid"}.${error.column}`;
    if (!(key in rows.faults) && Object.keys(rows.faults).length >= MAX_REPORTED_COLUMNS) key = "skipped.invalid";
    rows.faults[key] = (rows.faults[key] ?? 0) + 1;
    rows.skipped.push(rows.checked);
    rows.firstError ??= error.message;
}

function countFlags(keys: Set<string>, rows: CheckedRows): void {
    rows.flags ??= {};
    for (const key of keys) {
        if (key in rows.flags || Object.keys(rows.flags).length < MAX_FLAGS)
            rows.flags[key] = (rows.flags[key] ?? 0) + 1;
    }
}

function tryRead(model: Model, example: Example | undefined, index: number): Reading {
    try {
        return { row: model.read(example, index, true) };
    } catch (error) {
        if (error instanceof ExampleError) return { error };
        throw error;
    }
}

function cellOf(example: Example | undefined, column: string): Value {
    return (example as Record<string, Value> | undefined)?.[column];
}
