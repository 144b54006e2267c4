# Half of the devices reverse the class labels: one model can't fit both halves, but two can. First train the
# shared initial model, once: oml federated-job simulate examples/federated/simulate-fashion.yaml
job: federated-clusters.yaml
data: { type: dataset, name: fashion, inputs: [image], target: label, most: 20000 }
devices: 40
attack: { type: label_flip, share: 0.5 }
