"""The peer of `scripts/bench reports --only attacks`: FGSM and PGD of the Adversarial Robustness Toolbox.

    attacks_art.py MODEL WEIGHTS DATA ROWS MEAN DEVIATION CLASSES EPSILON,STEPS,STEP_SIZE...

Prints a line of JSON with the accuracy and the CPU seconds of each case. The time covers the attack and the prediction
of its results.
"""

import json
import sys
import time

import numpy
import torch
from art.attacks.evasion import FastGradientMethod, ProjectedGradientDescent
from art.estimators.classification import PyTorchClassifier
from train_torch import Training, load

BATCH = 256


def measure(classifier, images, labels, case):
    epsilon, steps, size = (float(value) for value in case.split(","))
    if steps == 1:
        attack = FastGradientMethod(classifier, eps=epsilon, batch_size=BATCH)
    else:
        attack = ProjectedGradientDescent(
            classifier, eps=epsilon, eps_step=size, max_iter=int(steps), batch_size=BATCH, verbose=False
        )

    started = time.process_time()
    # Without the true labels, ART would attack its own predictions.
    attacked = attack.generate(images, labels)
    accuracy = (classifier.predict(attacked, batch_size=BATCH).argmax(1) == labels).mean()
    return float(accuracy), time.process_time() - started


def main(model, weights, data, rows, mean, deviation, classes, *cases):
    torch.set_num_threads(1)
    images, labels = (values[: int(rows)].numpy() for values in load(data, "t10k"))
    images = images.astype(numpy.float32) / 255
    labels = numpy.array([classes.split(",").index(str(label)) for label in labels])

    training = Training(model, 0, None, None)
    training.start_from(weights)
    classifier = PyTorchClassifier(
        training.network,
        torch.nn.CrossEntropyLoss(),
        input_shape=(1, 28, 28),
        nb_classes=10,
        clip_values=(0.0, 1.0),
        preprocessing=(float(mean), float(deviation)),
        device_type="cpu",
    )

    measure(classifier, images[:BATCH], labels[:BATCH], "0.03,2,0.03")
    print(json.dumps({"cases": [measure(classifier, images, labels, case) for case in cases]}))


if __name__ == "__main__":
    main(*sys.argv[1:])
