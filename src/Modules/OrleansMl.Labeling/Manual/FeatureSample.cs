using OrleansMl.Core.Search.Probes;

namespace OrleansMl.Labeling.Manual;

/// <summary>The features of some rows of a labeling, which bound the cost of active learning on any dataset.</summary>
/// <param name="Entries">Each row's entry in the index.</param>
/// <param name="Features">The rows.</param>
internal sealed record FeatureSample(int[] Entries, RowFeatures Features)
{
    /// <summary>The numbers of the sample's rows, in the index's random order.</summary>
    public int[] Rows { get; } = [.. Enumerable.Range(0, Entries.Length).OrderBy(i => Entries[i])];
}
