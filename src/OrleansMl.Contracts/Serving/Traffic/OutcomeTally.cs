using System.ComponentModel;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The aggregated outcomes of a version's predictions.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutcomeTally")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OutcomeTally
{
    /// <summary>The version.</summary>
    [Id(0)]
    public required int Version { get; init; }

    /// <summary>The number of outcomes.</summary>
    [Id(1)]
    public long Count { get; init; }

    /// <summary>The sum of the outcomes. For binary outcomes, this is the number of successes.</summary>
    [Id(2)]
    public double Sum { get; init; }

    /// <summary>The sum of the squared outcomes.</summary>
    [Id(3)]
    public double SumOfSquares { get; init; }

    /// <summary>The sum of the outcomes' squared deviations from their mean. Null if it was not recorded for all of them.</summary>
    [Id(4)]
    public double? SquaredDeviations { get; init; }
}
