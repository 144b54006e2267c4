# A static lookup table: it needs no time column.
dataset: planes
keys: [tailnum]
features: [year, seats, engines]
