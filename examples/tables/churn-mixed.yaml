# Binary classification on mixed column types: predicts customer churn. Import a CSV with the columns
#   tenure_months,monthly_charge,plan,region,paperless,churned
# where plan and region are strings, and paperless and churned are booleans. Numbers may be missing.
name: churn-mixed
model: churn
dataset: churn

input_features:
  - name: tenure_months
    type: number
  - name: monthly_charge
    type: number
    preprocessing: { scaling: standardize, missing: mean }
  - name: plan
    type: category # a learned embedding for each plan
  - name: region
    type: category
    preprocessing: { min_count: 5 } # rarer regions count as unknown
    encoder: { type: one_hot }
  - name: paperless
    type: binary

output_features:
  - name: churned
    type: binary
    loss: { type: binary_cross_entropy, class_weights: balanced } # few customers leave

combiner: { type: concat, hidden: [32, 16], dropout: 0.1, normalization: batch }

trainer:
  optimizer: { type: adamw, learning_rate: 0.003, weight_decay: 0.01 }
  schedule: { type: linear, final_fraction: 0.1 }
  epochs: 20
  batch_size: 64
  early_stopping: { metric: roc_auc, patience: 4 }

promotion:
  when: [roc_auc >= 0.7 and roc_auc >= champion.roc_auc]
