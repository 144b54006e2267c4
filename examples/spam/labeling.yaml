# Rules that label the generated messages of messages.csv as ham or spam.
dataset: messages
classes: [ham, spam]
key: [id]
text: text
functions:
  - { name: prize, keywords: [prize, winner, selected, claim], vote: spam }
  - { name: free, keywords: [free], vote: spam }
  - { name: link, regex: 'https?://|www\.', vote: spam }
  - { name: money, regex: '\$\d+|\d+% off', vote: spam }
  - { name: blocked, lookup: { dataset: blocked-senders, keys: [sender] }, vote: spam }
  - { name: personal, keywords: [my, mum, thanks, sorry, see you, love you], vote: ham }
  - { name: short, sql: "length(text) < 50", vote: ham }
