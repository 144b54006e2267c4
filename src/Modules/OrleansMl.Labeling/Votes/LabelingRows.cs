using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Votes;

/// <summary>What a labeling needs to know about each row of a dataset version, in the order of the shards.</summary>
/// <param name="Ids">The rows' IDs; null unless they were requested.</param>
/// <param name="Known">The class index in the column of known labels, or -1.</param>
/// <param name="Splits">The split: 0 train, 1 validation, 2 test.</param>
public sealed record LabelingRows(RowId[]? Ids, short[] Known, byte[] Splits);
