using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>
/// The counts for one monitored input or output over a set of rows. The counts for two sets of rows can be merged element-wise.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeatureCounts")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FeatureCounts
{
    /// <summary>
    /// The number of values in each bin or category. The bins and their order are defined in the monitoring profile of the model version.
    /// </summary>
    [Id(0)]
    public required IReadOnlyList<long> Bins { get; init; }

    /// <summary>The total number of values: one per row, or one per element of an image or vector.</summary>
    [Id(1)]
    public required long Count { get; init; }

    /// <summary>The number of rows with a missing value.</summary>
    [Id(2)]
    public long Missing { get; init; }

    /// <summary>The sum of the values. The sum, sum of squares, minimum and maximum apply only to numeric values.</summary>
    [Id(3)]
    public double Sum { get; init; }

    /// <summary>The sum of the squared values.</summary>
    [Id(4)]
    public double SquaredSum { get; init; }

    /// <summary>The smallest value, or null if there are no values.</summary>
    [Id(5)]
    public double? Minimum { get; init; }

    /// <summary>The largest value, or null if there are no values.</summary>
    [Id(6)]
    public double? Maximum { get; init; }

    /// <summary>The sum of the values' squared deviations from their mean. Null if it was not recorded.</summary>
    [Id(7)]
    public double? SquaredDeviations { get; init; }
}
