using Orleans;

namespace OrleansMl.Client.Typed.Explanations;

/// <summary>A prediction, and how much each property contributed to it. Your grains can return and store it.</summary>
/// <typeparam name="TLabel">The type of the predicted property.</typeparam>
[GenerateSerializer, Immutable]
[Alias("oml.TypedExplanation`1")]
public sealed record Explanation<TLabel>
{
    /// <summary>The prediction.</summary>
    [Id(0)]
    public required Prediction<TLabel> Prediction { get; init; }

    /// <summary>The class that positive contributions favor: by default <c>true</c> for a bool, and otherwise the predicted one. Null for a regression.</summary>
    [Id(1)]
    public string? ExplainedClass { get; init; }

    /// <summary>The predicted number or the explained class's probability. Exact Shapley values explain a class's raw score instead.</summary>
    [Id(2)]
    public double ExplainedValue { get; init; }

    /// <summary>The explained value of a typical row. Shapley values add up to the difference between the two.</summary>
    [Id(3)]
    public double Baseline { get; init; }

    /// <summary>The contributions, the largest in magnitude first. If a stored prediction has none, its notes say why, and the two values above are 0.</summary>
    [Id(4)]
    public IReadOnlyList<Contribution> Contributions { get; init; } = Array.Empty<Contribution>();

    /// <summary>When a stored prediction was made; null for a row that was predicted by this call.</summary>
    [Id(5)]
    public DateTimeOffset? At { get; init; }

    /// <summary>
    /// The values that a stored prediction had, as text, by their names in <see cref="Contributions"/>. Window features are among them. A
    /// missing value is null. Empty for a row that was predicted by this call.
    /// </summary>
    [Id(6)]
    public IReadOnlyDictionary<string, string?> Inputs
    {
        get => field ?? new Dictionary<string, string?>();
        init;
    }
}
