# Labels new messages, retrains the spam filter, and serves it unless it is worse.
triggers: [{ dataset: messages }]
steps:
  label:
    do: label
    with: { labeling: spam, dataset: "${dataset}" }
  train:
    do: train
    with:
      model: spam-filter
      dataset: ${label.dataset}
      input_features: [{ name: text, type: text }]
      output_features: [{ name: label, type: category }]
  champion:
    do: promote
    with: { model: "${train.version}" }
