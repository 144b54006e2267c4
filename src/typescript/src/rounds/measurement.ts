// The sums of a statistics or evaluation round. docs/reference/device-protocol.md gives their layout.

import { bytesOf } from "../encoding/bytes.js";
import { Safetensors } from "../encoding/safetensors.js";
import { DeclinedError } from "../errors.js";
import { Dataset } from "../model/dataset.js";
import { type Example, type Examples, isBlank, toText, type Value } from "../model/examples.js";
import type { Model } from "../model/model.js";
import { predict } from "../model/prediction.js";
import { type Tensors, tensorOf } from "../model/tensors.js";
import { indexIn, toNumber } from "../model/values.js";
import type { Measure, Plan, Scoring, StatisticsColumn } from "../protocol/messages.js";
import type { Checkpoint } from "../scheduling.js";
import { addNoise } from "../updates/privacy.js";

const HEADER = 3;
const OUTCOMES = 5;
const MAX_LOGIT = 16;

/** One device's measurement. Each example adds at most 1 to each sum, which bounds the device's influence. */
export class Measurement {
    private readonly sums: Float64Array;
    /** The indices of the examples to count, which are evenly spaced if the device has too many. */
    private readonly chosen: number[];
    private readonly productScale: number;

    constructor(
        private readonly plan: Plan,
        measure: Measure,
        private readonly examples: Examples,
        private readonly checkpoint: Checkpoint,
        private readonly skipped: Record<string, string> = {},
    ) {
        const count = Math.min(examples.length, measure.maxExamples);
        this.chosen = Array.from({ length: count }, (_, i) => Math.floor((i * examples.length) / count));
        this.productScale = 0.25 / measure.maxExamples;
        this.sums = new Float64Array(measure.length);
        this.sums.set([count, Number(examples.length > count), this.productScale * count * count]);
    }

    /** Returns the update of a statistics round. */
    async count(columns: StatisticsColumn[]): Promise<Uint8Array> {
        for (const [position, index] of this.chosen.entries()) {
            if (position % 1024 === 0) await this.checkpoint();
            const example = ((await this.examples.at(index)) ?? {}) as Record<string, Value>;

            let at = HEADER;
            for (const column of columns) {
                const length = column.min == null ? 2 + column.values.length : 5 + (column.bins ?? 0);
                countValue(this.sums.subarray(at, at + length), column, example[column.name]);
                at += length;
            }
        }

        const indicators = this.plan.measure?.indicators ?? 0;
        for (let i = 0; i < indicators; i++) this.sums[this.sums.length - indicators + i] = Number(this.sums[i] !== 0);
        return this.toUpdate();
    }

    /** Returns the update of an evaluation round. `weights` holds the job's weights, and then the compared version's. */
    async score(scoring: Scoring, model: Model, weights: Tensors[]): Promise<Uint8Array> {
        const { chosen, examples, productScale } = this;
        const subset = { length: chosen.length, at: (i: number) => examples.at(chosen[i]) as Example };
        const targets: number[] = [];
        for (const index of chosen) {
            const row = model.read(await examples.at(index), index, true);
            targets.push(Number(tensorOf(row, model.manifest.targets[0].tensor).data[0]));
        }

        const data = new Dataset(model, subset, false, this.checkpoint);
        const length = OUTCOMES + (scoring.classes.length > 0 ? scoring.classes.length ** 2 + 2 * scoring.bins : 3);
        const scores: number[][] = [];
        for (const [i, each] of weights.entries()) {
            const sums = this.sums.subarray(HEADER + i * length, HEADER + (i + 1) * length);
            const predictions = await predict(data, each);
            scores.push(
                targets.map((target, row) => addOutput(sums, scoring, target, predictions[row][scoring.output])),
            );
            sums.set([productScale * sums[0] ** 2, productScale * sums[0] * chosen.length], 3);
        }

        if (scores.length === 2) {
            this.sums[this.sums.length - 1] = scores[0].reduce((sum, own, row) => sum + (own - scores[1][row]) ** 2, 0);
        }
        return this.toUpdate();
    }

    private async toUpdate(): Promise<Uint8Array> {
        const values = Float32Array.from(this.sums);
        if (this.plan.secure) return bytesOf(values);

        if (this.plan.privacy?.noise) await addNoise(values, this.plan.privacy, this.checkpoint);
        return new Safetensors({ ...this.skipped, examples: "1" }).set("measurement", "F32", values).toBytes();
    }
}

function countValue(sums: Float64Array, { min, max, bins, values }: StatisticsColumn, value: Value): void {
    if (isBlank(value)) {
        sums[0]++;
        return;
    }
    if (min == null || max == null || bins == null) {
        sums[2 + indexIn(values, toText(value) ?? "")]++;
        return;
    }

    const number = toNumber(toText(value) ?? "");
    if (number === undefined) {
        sums[1]++;
        return;
    }
    addMoments(sums.subarray(2), number, min, max, false);
    sums[5 + binOf((number - min) / (max - min), bins)]++;
}

/** Adds one prediction to a model's sums, and returns its score. */
function addOutput(sums: Float64Array, scoring: Scoring, target: number, output: unknown): number {
    const values = [output].flat(Number.POSITIVE_INFINITY).map(Number);
    if (!values.every(Number.isFinite)) {
        throw new DeclinedError("The model's predictions are infinite or NaN, so it cannot be evaluated.");
    }

    const add = scoring.classes.length > 0 ? addClass : addNumber;
    const [score, loss] = add(sums.subarray(OUTCOMES), scoring, target, values);
    sums[0] += score;
    sums[1] += loss;
    sums[2] += loss * loss;
    return score;
}

function addClass(
    sums: Float64Array,
    { classes, bins, max, threshold }: Scoring,
    actual: number,
    output: number[],
): number[] {
    const probabilities = output.length === 1 ? [1 - output[0], output[0]] : output;
    const predicted =
        classes.length === 2 ? Number(probabilities[1] > threshold) : probabilities.indexOf(Math.max(...probabilities));
    sums[actual * classes.length + predicted]++;

    if (classes.length === 2) {
        const logit = Math.log(probabilities[1]) - Math.log(probabilities[0]);
        const position = Math.sign(logit) * Math.sqrt(Math.min(1, Math.abs(logit) / MAX_LOGIT));
        sums[4 + actual * bins + binOf((1 + position) / 2, bins)]++;
    }
    return [Number(predicted === actual), clamp(-Math.log(probabilities[actual]) / max, 0, 1)];
}

function addNumber(sums: Float64Array, { min, max }: Scoring, actual: number, [predicted]: number[]): number[] {
    const error = Math.abs(predicted - actual) / (max - min);
    addMoments(sums, actual, min, max, error > 1);
    return [Math.min(1, error), Math.min(1, error) ** 2];
}

function addMoments(sums: Float64Array, value: number, min: number, max: number, isOutside: boolean): void {
    const scaled = clamp((2 * (value - min)) / (max - min) - 1, -1, 1);
    sums[0] += Number(isOutside || value < min || value > max);
    sums[1] += scaled;
    sums[2] += scaled * scaled;
}

function binOf(fraction: number, bins: number): number {
    return clamp(Math.floor(fraction * bins), 0, bins - 1);
}

function clamp(value: number, min: number, max: number): number {
    return Math.min(max, Math.max(min, value));
}
