job: head.yaml
data: { type: dataset, name: banking77, split: train, inputs: [text], target: category }
devices: 20
partition: { type: dirichlet, concentration: 5 }
