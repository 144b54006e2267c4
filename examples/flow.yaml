# Retrains on new files and promotes the model unless it is clearly worse. On a fresh machine, one command starts everything:
#   oml up --detach --flow examples/flow.yaml
schedule: { cron: "*/15 * * * *" }            # checks for new files
parameters: { model: parcels-late, target: late }
steps:
  files:                                      # imports files whose content is new to the dataset
    do: import
    with: { dataset: parcels, files: [parcels.csv, inbox/*.csv] }   # relative to this file
  check:                                      # invalid rows stop the run here
    do: validate
    after: [files]
    with: { dataset: parcels, mark: true }
  train:
    do: train
    after: [check]
    if: files.files > 0
    with:
      model: ${parameters.model}
      dataset: parcels
      start_from: { model: "${parameters.model}", optional: true }
      input_features: all
      output_features: [{ name: "${parameters.target}", type: binary }]
      model_type: trees
  champion:                                   # promotes the new version if it is better on the same rows
    do: promote
    with:
      model: ${train.version}
      if: no_regression
      slices: { heavy: "weight_kg > 5", carrier: carrier }   # a condition, and each value of a column
      latency_p99_ms: 50
      canary: { steps: [0.1, 0.5, 1], hold: 2s, max_wait: 4s }   # short, for a demo; with real traffic: hold: 10m, max_wait: 1d
