# The labeling of the guide to labeling functions.
dataset: mail
classes: [ham, spam]
key: [id]
text: text
functions:
  - { name: prize, keywords: [prize, winner, gift card], vote: spam }
  - { name: link, regex: 'https?://', vote: spam }
  - { name: short, sql: "length(text) < 50", vote: ham }
