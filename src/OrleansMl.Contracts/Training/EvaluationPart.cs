namespace OrleansMl.Contracts.Training;

/// <summary>
/// A model's scores on part of a data split. The part consists of the rows that were added in a given range of dataset versions, such
/// as versions 3 to 5.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.EvaluationPart")]
public sealed record EvaluationPart
{
    /// <summary>The first dataset version of the range.</summary>
    [Id(0)]
    public required int From { get; init; }

    /// <summary>The last dataset version of the range.</summary>
    [Id(1)]
    public required int Until { get; init; }

    /// <summary>The number of rows on which the metrics were computed.</summary>
    [Id(2)]
    public required long Examples { get; init; }

    /// <summary>The metric values, by name.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>
    /// The metrics of the model version from which training was warm-started. <c>Before</c> is empty if the run had no warm start, or if
    /// the earlier version's metrics are not comparable.
    /// </summary>
    [Id(4)]
    public IReadOnlyDictionary<string, double> Before { get; init; } =
        new Dictionary<string, double>();
}
