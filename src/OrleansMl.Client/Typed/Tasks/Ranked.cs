using Orleans;

namespace OrleansMl.Client.Typed.Tasks;

/// <summary>A candidate with its score.</summary>
/// <typeparam name="TRow">Your class.</typeparam>
[GenerateSerializer]
[Alias("oml.TypedRanked`1")]
public sealed record Ranked<TRow>
{
    /// <summary>The candidate.</summary>
    [Id(0)]
    public required TRow Candidate { get; init; }

    /// <summary>The score, which is comparable only within one query.</summary>
    [Id(1)]
    public required double Score { get; init; }

    /// <summary>The model version that made the prediction.</summary>
    [Id(2)]
    public int Version { get; init; }

    /// <summary>The ID with which to report the outcome. Null if the model does not track outcomes, or a version number was requested.</summary>
    [Id(3)]
    public string? Id { get; init; }

    /// <summary>Caveats about the row, such as a value that the model did not see in training.</summary>
    [Id(4)]
    public IReadOnlyList<string> Notes { get; init; } = Array.Empty<string>();
}
