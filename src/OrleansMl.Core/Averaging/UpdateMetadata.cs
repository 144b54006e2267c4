namespace OrleansMl.Core.Averaging;

/// <summary>Metadata for aggregating and screening an update, computed once on arrival and stored with it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateFacts")]
public sealed record UpdateMetadata
{
    /// <summary>The training example count reported by the device.</summary>
    [Id(0)]
    public required long Examples { get; init; }

    /// <summary>The number of local optimizer steps.</summary>
    [Id(1)]
    public int Steps { get; init; }

    /// <summary>The base model's mean loss on the device's examples, or NaN if not reported.</summary>
    [Id(2)]
    public double Loss { get; init; } = double.NaN;

    /// <summary>The L2 norm of the update as received.</summary>
    [Id(3)]
    public double Norm { get; init; }

    /// <summary>Multiplies the update in the sum.</summary>
    [Id(4)]
    public double Coefficient { get; init; } = 1;

    /// <summary>The multiplier for the second tensor set, or 0 if there is none.</summary>
    [Id(5)]
    public double Coefficient2 { get; init; }

    /// <summary>The strategy's first scalar, summed exactly over the round.</summary>
    [Id(6)]
    public double A { get; init; }

    /// <summary>The strategy's second scalar.</summary>
    [Id(7)]
    public double B { get; init; }

    /// <summary>Other metrics reported by the device, such as <c>accuracy</c>.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();

    /// <summary>The number of examples behind each metric that was not measured on the training examples; null if there are none.</summary>
    [Id(9)]
    public IReadOnlyDictionary<string, long>? MetricExamples { get; init; }

    /// <summary>The metrics whose values were undefined or too large to sum; null if there are none.</summary>
    [Id(10)]
    public IReadOnlyList<string>? UndefinedMetrics { get; init; }

    /// <summary>The number of examples that the device skipped, by reason; null if there are none.</summary>
    [Id(11)]
    public IReadOnlyDictionary<string, long>? Skipped { get; init; }

    /// <summary>The number of examples that the device used despite a doubtful value, by reason; null if there are none.</summary>
    [Id(80)]
    public IReadOnlyDictionary<string, long>? Flagged { get; init; }
}
