using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>The rows of a version of the open dataset, oldest first.</summary>
/// <param name="Digest">Stays the same while the rows practically do, so that nothing is learned twice.</param>
public sealed record YoungRows(
    IReadOnlyList<DatasetColumn> Schema,
    DatasetBatch Batch,
    long Digest
);
