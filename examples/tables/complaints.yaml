# Predicts complaints from all other columns of examples/tables/complaints.csv, imported as complaints. The column refund leaks the target.
model: complaints
dataset: complaints
input_features: all # the fix: { except: [refund] }
output_features:
  - { name: complained, type: binary }

promotion:
  when: ["warnings.target_leakage == 0"]
