namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>What was predicted for one row.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.ServedValue")]
public sealed record ServedValue
{
    /// <summary>The class; null for a number.</summary>
    [Id(0)]
    public string? Label { get; init; }

    /// <summary>The probability of each of the 100 likeliest classes; null if there were none.</summary>
    [Id(1)]
    public IReadOnlyDictionary<string, double>? Probabilities { get; init; }

    /// <summary>The number; null for a class.</summary>
    [Id(2)]
    public double? Number { get; init; }

    /// <summary>The lower end of the number's interval, if it had one.</summary>
    [Id(3)]
    public double? Lower { get; init; }

    /// <summary>The upper end of that interval.</summary>
    [Id(4)]
    public double? Upper { get; init; }
}
