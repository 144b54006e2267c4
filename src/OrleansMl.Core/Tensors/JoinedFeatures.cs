using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Tensors;

/// <summary>The features of a batch of rows.</summary>
/// <param name="Columns">The values of <see cref="IFeatureJoin.Features"/>.</param>
/// <param name="Summarize">Describes the join of some rows, given by their positions in the batch.</param>
/// <param name="KeysOf">Returns the <see cref="LookupKeys"/> of some rows, as far as the table has them.</param>
public sealed record JoinedFeatures(
    IReadOnlyList<ColumnBatch> Columns,
    Func<int[], FeatureJoinSummary> Summarize,
    Func<int[], IReadOnlyList<InferenceTensor>> KeysOf
);
