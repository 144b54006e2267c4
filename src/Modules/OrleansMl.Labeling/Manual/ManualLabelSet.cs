using OrleansMl.Core.Datasets.Identity;

namespace OrleansMl.Labeling.Manual;

/// <summary>The manual labels of a labeling.</summary>
/// <param name="Revision">The revision that was read.</param>
/// <param name="Labels">The agreed class of each row.</param>
public sealed record ManualLabelSet(long Revision, IReadOnlyDictionary<RowId, string> Labels)
{
    /// <summary>The rows that have no agreed class because people's labels are tied.</summary>
    public int Ties { get; init; }
}
