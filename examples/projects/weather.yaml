# Hourly weather at each airport. A flight gets the latest observation that is at most three hours old.
dataset: weather
keys: [origin]
time: time_hour
ttl: 3h
