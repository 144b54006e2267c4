# A cascade for examples/parcels.csv: a linear model predicts the clear cases, and boosted trees predict the rest.
steps:
  - name: prediction
    type: cascade
    stages:
      - model: parcels-linear@latest
        accept: late_probability >= 0.9 or late_probability <= 0.1
      - model: parcels-late@latest
    outputs: [late, late_probability]
outputs:
  late: prediction.late
  late_probability: prediction.late_probability
  stage: prediction.stage
