# From a list of features to a promoted version, without any central rows (docs/guides/federated/evaluation.md).
name: churn-phones
cohort: { size: 100 }

# The first round counts the devices' values in these ranges, from which the model gets its scaling.
model:
  register_as: churn
  input_features:
    - { name: age, type: number, min: 0, max: 100 }
    - { name: minutes, type: number, min: 0, max: 3000 }
    - { name: plan, type: category, values: [free, plus, pro] }
  output_features: [{ name: churned, type: binary }]

evaluation: { source: devices, every: 2 }
stop: { rounds: 4 }
promotion: { alias: champion, when: ["roc_auc_low > 0.7"] }
