# The model "churn" scores each event of the topic "purchases" and publishes the predictions to the topic "churn-scores".
#   oml topic create purchases && oml topic create churn-scores
#   oml subscription create purchases churn-scores examples/serving/events-subscription.yaml
model: churn
version: champion
output: churn-scores
input:
  format: instance
  path: customer
  fields:
    age: age
    city: address.city
    member: flags.member
batchSize: 32
start: earliest
maxTries: 5
onExhausted: deadLetter
