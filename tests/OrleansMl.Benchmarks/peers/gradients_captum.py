"""The peer of `scripts/bench reports --only gradients`: Captum's integrated gradients and saliency.

    gradients_captum.py MODEL WEIGHTS DATA MEAN DEVIATION STEPS OURS

OURS is a JSON file with the explained class and our values for each of the first test images.
Prints a line of JSON with the largest differences, and Captum's largest completeness error.
"""

import json
import sys
from pathlib import Path

import torch
from captum.attr import IntegratedGradients, Saliency
from train_torch import Training, load


def main(model, weights, data, mean, deviation, steps, path):
    torch.set_num_threads(1)
    ours = json.loads(Path(path).read_text())
    classes = torch.tensor(ours["classes"])
    pixels = load(data, "t10k")[0][: len(classes)].float() / 255

    training = Training(model, 0, None, None)
    training.start_from(weights)

    def standardize(images):
        return (images - float(mean)) / float(deviation)

    integrated, error = IntegratedGradients(training.network).attribute(
        standardize(pixels),
        standardize(torch.zeros_like(pixels)),
        classes,
        n_steps=int(steps),
        internal_batch_size=max(256, len(classes)),
        return_convergence_delta=True,
    )
    saliency = Saliency(lambda images: training.network(standardize(images))).attribute(
        pixels.requires_grad_(), classes
    )

    def difference(theirs, key):
        return float((theirs.flatten(1) - torch.tensor(ours[key])).abs().max())

    result = {"integrated": difference(integrated, "integrated"), "saliency": difference(saliency, "saliency")}
    print(json.dumps(result | {"completeness": float(error.abs().max())}))


if __name__ == "__main__":
    main(*sys.argv[1:])
