namespace OrleansMl.Contracts.Flows;

/// <summary>The progress of a backfill.</summary>
public sealed record BackfillState
{
    /// <summary>Runs that succeeded.</summary>
    public IReadOnlyList<string> Succeeded { get; init; } = [];

    /// <summary>Runs that failed, with the reason.</summary>
    public IReadOnlyDictionary<string, string> Failed { get; init; } =
        new Dictionary<string, string>();
}
