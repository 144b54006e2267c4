import { Safetensors } from "../encoding/safetensors.js";
import { DeclinedError } from "../errors.js";
import { Dataset } from "../model/dataset.js";
import type { Examples } from "../model/examples.js";
import { Progress } from "../model/progress.js";
import { screen } from "../model/screening.js";
import { meanLoss, train } from "../model/training.js";
import type { Personalization, PersonalizeOptions } from "../options.js";
import type { Checkpoint } from "../scheduling.js";
import type { ModelCache } from "./model-cache.js";

/** Trains a copy of the personal weights, and keeps it if it lowers the loss. */
export async function personalize(
    models: ModelCache,
    examples: Examples,
    { epochs = 20, learningRate = 0.1, batch = 16 }: PersonalizeOptions,
    checkpoint: Checkpoint,
): Promise<Personalization> {
    const areNumbers = Number.isInteger(epochs) && Number.isInteger(batch) && Number.isFinite(learningRate);
    if (!areNumbers || epochs < 1 || batch < 0 || learningRate <= 0) {
        throw new TypeError(
            `Expected epochs > 0, learningRate > 0 and batch >= 0, got ${epochs}, ${learningRate} and ${batch}.`,
        );
    }

    const loaded = await models.load();
    const { model, weights } = loaded;
    if (weights.personalNames.length === 0) {
        throw new DeclinedError(`'${models.name}' has no personal weights. List them under its job's model.personal.`);
    }

    const progress = new Progress();
    const { usable, skipped } = await screen(model, examples, progress, checkpoint);
    const data = new Dataset(model, usable, true, checkpoint);
    const local = weights.read(0);

    const lossBefore = await meanLoss(data, local, batch);
    const work = { epochs, learningRate, batch, proximal: 0, maxExamples: data.length, seed: 0 };
    await train(data, local, work, progress, { frozen: weights.shared });
    const lossAfter = await meanLoss(data, local, batch);

    const improved = lossAfter < lossBefore;
    if (improved) {
        const personal = new Safetensors();
        weights.saveLocalParts(local, 0, personal);
        await models.keepPersonal(loaded, personal);
    }
    return { lossBefore, lossAfter, improved, skipped };
}
