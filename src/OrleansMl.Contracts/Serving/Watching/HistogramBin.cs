namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A histogram bin or category, with its relative frequency in the live data and in the reference data.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.HistogramBin")]
public sealed record HistogramBin
{
    /// <summary>
    /// The bin's label. A categorical bin is labeled with its category's name, or with one of the special labels <c>(other)</c> and
    /// <c>(unseen)</c>. A numeric bin is labeled with an interval such as <c>(0.5, 1.25]</c>.
    /// </summary>
    [Id(0)]
    public required string Label { get; init; }

    /// <summary>The number of live values in the bin.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The fraction of live values that fall into the bin, 0 to 1.</summary>
    [Id(2)]
    public required double Share { get; init; }

    /// <summary>The fraction of reference values that fall into the bin, or null if there is no reference data.</summary>
    [Id(3)]
    public double? Expected { get; init; }
}
