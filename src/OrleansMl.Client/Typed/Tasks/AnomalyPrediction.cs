using Orleans;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>How unusual a row is, and why. Your grains can return and store it.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TypedAnomalyPrediction")]
public sealed record AnomalyPrediction
{
    /// <summary>Whether the score exceeds the model's threshold.</summary>
    [Id(0)]
    public required bool IsAnomaly { get; init; }

    /// <summary>The score from 0 to 1; higher is more unusual.</summary>
    [Id(1)]
    public required double Score { get; init; }

    /// <summary>The names of up to three properties that set the row apart, the most influential first.</summary>
    [Id(2)]
    public IReadOnlyList<string> Reasons { get; init; } = Array.Empty<string>();

    /// <summary>The model version that made the prediction.</summary>
    [Id(3)]
    public int Version { get; init; }

    /// <summary>The ID with which to report the outcome. Null if the model does not track outcomes, or a version number was requested.</summary>
    [Id(4)]
    public string? Id { get; init; }

    /// <summary>Caveats about the row, such as a value that the model did not see in training.</summary>
    [Id(5)]
    public IReadOnlyList<string> Notes { get; init; } = Array.Empty<string>();
}
