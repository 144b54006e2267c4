using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Training.Increments;

/// <summary>The dataset version that <c>open_rows</c> names.</summary>
/// <param name="ShardPaths">The local paths of its shards, in their order.</param>
public sealed record OpenRowsInput(DatasetManifest Dataset, IReadOnlyList<string> ShardPaths);
