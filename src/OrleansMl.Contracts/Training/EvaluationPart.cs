namespace OrleansMl.Contracts.Training;

/// <summary>A model's scores on the rows of a split that were added by a range of dataset versions.</summary>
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

    /// <summary>Rows scored.</summary>
    [Id(2)]
    public required long Examples { get; init; }

    /// <summary>The metric values, by name.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, double> Metrics { get; init; }

    /// <summary>The metrics of the version from which training was warm-started; empty if there was none or it is not comparable.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, double> Before { get; init; } =
        new Dictionary<string, double>();
}
