# New files become a better model, or nothing changes. On a fresh machine one command starts it all:
#   oml up --detach --flow examples/flow.yaml
schedule: { cron: "*/15 * * * *" }            # looks for new files
values: { model: parcels-late, target: late }
steps:
  files:                                      # those that the dataset doesn't have yet, by their content
    do: import
    with: { dataset: parcels, files: [parcels.csv, inbox/*.csv] }   # beside this file
  check:                                      # rows that can't be right end the run here
    do: validate
    after: [files]
    with: { dataset: parcels, mark: true }
  train:
    do: train
    after: [check]
    if: files.files > 0
    with:
      model: ${values.model}
      dataset: parcels
      start_from: { model: "${values.model}", optional: true }
      input_features: all
      output_features: [{ name: "${values.target}", type: binary }]
      model_type: trees
  champion:                                   # the new version takes over if it is better on the same rows
    do: promote
    with:
      model: ${train.version}
      if: not_worse
      slices: { heavy: "weight_kg > 5", carrier: carrier }   # a condition, and each value of a column
      latency_p99_ms: 50
      canary: { steps: [0.1, 0.5, 1], hold: 2s, max_wait: 4s }   # quick, to try it out; with real callers: hold: 10m, max_wait: 1d
