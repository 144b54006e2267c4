# Promotes the latest version unless it is clearly worse than the champion, overall or on a slice. Run with: oml task create promote
model: parcels-late@latest
if: no_regression
slices: { heavy: "weight_kg > 5", express: express }
latency_p99_ms: 50
