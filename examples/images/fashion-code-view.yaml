# The encoder's embedding of each image, as a feature for downstream models.
description: Image embedding, trained without labels
model: fashion-code
