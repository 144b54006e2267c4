# Imports each new month from the folder inbox, validates it, retrains, and promotes the new version if it is better.
steps:
  files:
    do: import
    with: { dataset: flights-monthly, files: [inbox/*.csv], time: time_hour }
  check:
    do: validate
    after: [files]
    with: { dataset: flights-monthly, mark: true }
  train:
    do: train
    after: [check]
    if: files.files > 0
    with:
      model: flights-monthly
      dataset: flights-monthly
      features: [weather, planes]
      input_features: { except: [tailnum] }
      output_features: [{ name: late, type: binary }]
      model_type: trees
  champion:
    do: promote
    with: { model: "${train.version}" }
