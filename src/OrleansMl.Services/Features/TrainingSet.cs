using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features;

/// <summary>The result of building a training set.</summary>
/// <param name="Dataset">The resulting dataset version.</param>
/// <param name="Notes">One sentence per source: how many rows had values, and why the others had none.</param>
public sealed record TrainingSet(DatasetVersionId Dataset, IReadOnlyList<string> Notes);
