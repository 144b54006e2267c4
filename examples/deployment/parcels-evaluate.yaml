# Compares the latest version with the champion on the test rows, overall and for heavy parcels. Run with: oml task create evaluate
model: parcels-late@latest
slices: { heavy: "weight_kg > 5" }
