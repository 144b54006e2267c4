using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons.Rows;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>What another silo needs in order to choose and predict the same rows as a comparison's own.</summary>
/// <param name="IsFallback">Whether the rows are the <see cref="ComparedRows.Fallback"/>.</param>
internal sealed record ComparisonJob(
    IReadOnlyList<ModelVersionId> Models,
    DatasetVersionId Dataset,
    IReadOnlyList<string> FeatureSources,
    string Split,
    bool IsPromotion,
    bool IsFallback
);
