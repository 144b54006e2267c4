# Uses the trained spam filter, and a function of the labeling 'spam', as labeling functions.
dataset: messages
classes: [ham, spam]
functions:
  - { name: filter, model: spam-filter@1, threshold: 0.9 }
  - use: spam:link
