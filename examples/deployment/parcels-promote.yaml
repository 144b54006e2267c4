# Promotes the latest version if it beats the champion on the same rows and is nowhere worse. Run with: oml task create promote
model: parcels-late@latest
if: not_worse
slices: { heavy: "weight_kg > 5", express: express }
latency_p99_ms: 50
