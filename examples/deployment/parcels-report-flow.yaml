# Trains a model, computes its full report, and promotes it only if it withstands attacks and keeps its training rows private.
#   oml flow create checked-parcels examples/deployment/parcels-report-flow.yaml
#   oml flow run checked-parcels
steps:
  train:
    do: train
    with:
      model: parcels-checked
      dataset: parcels
      input_features: all
      output_features: [{ name: late, type: binary }]
      trainer: { optimizer: { type: newton } }
  report:
    do: report
    with: { model: "${train.version}", full: true, groups: [carrier] }
  champion:
    do: promote
    after: [report]
    if: report.critical == 0
    with:
      model: ${train.version}
      if: any
      when: ["robustness.pgd_accuracy >= 0.5", "privacy.membership_auc <= 0.65"]
