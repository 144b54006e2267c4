namespace OrleansMl.Core.Federated.Rounds;

/// <summary>What an update's sums and screening go by: computed once, when it comes, and kept with it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateFacts")]
public sealed record UpdateFacts
{
    /// <summary>Examples that it was made of, as the device says.</summary>
    [Id(0)]
    public required long Examples { get; init; }

    /// <summary>Optimizer steps that it took.</summary>
    [Id(1)]
    public int Steps { get; init; }

    /// <summary>Mean loss of the round's base on the device's examples; not a number when it wasn't told.</summary>
    [Id(2)]
    public double Loss { get; init; } = double.NaN;

    /// <summary>The update's Euclidean norm as it came.</summary>
    [Id(3)]
    public double Norm { get; init; }

    /// <summary>Multiplies the update in the sum.</summary>
    [Id(4)]
    public double Coefficient { get; init; } = 1;

    /// <summary>Multiplies its second set of tensors; 0: it has none.</summary>
    [Id(5)]
    public double Coefficient2 { get; init; }

    /// <summary>The strategy's first scalar, summed exactly over the round.</summary>
    [Id(6)]
    public double A { get; init; }

    /// <summary>Its second.</summary>
    [Id(7)]
    public double B { get; init; }

    /// <summary>What else the device told, for example <c>accuracy</c>.</summary>
    [Id(8)]
    public IReadOnlyDictionary<string, double> Metrics { get; init; } =
        new Dictionary<string, double>();
}
