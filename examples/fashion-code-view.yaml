# The encoder's embedding of each image, as a feature for downstream models.
description: What is on an image, learnt without labels
model: fashion-code
