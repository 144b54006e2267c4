namespace OrleansMl.Core.Outcomes.Races;

/// <summary>What continuous training remembers of an application's rule, and of the attempts to beat it.</summary>
public sealed record RuleState
{
    /// <summary>The versions that stand for the rule. Their predictions need not be near the outcomes, so no check may rely on them.</summary>
    public IReadOnlyList<int> Versions { get; init; } = [];

    /// <summary>The user's latest training while the rule or an imported version served. Its rows become the first table, and it is the first challenger.</summary>
    public int? Given { get; init; }

    /// <summary>The last version that was compared with the serving rule; null if there is none.</summary>
    public CycleVersion? Challenger { get; init; }

    /// <summary>The scores of each challenger on the rows that arrived before the next one.</summary>
    public RuleComparison Challenges { get; init; } = new();

    /// <summary>Returns the state with a new version that stands for the rule.</summary>
    public RuleState Add(int version) =>
        Versions.Contains(version) ? this : new() { Versions = [.. Versions, version] };

    /// <summary>Returns <see cref="Given"/> if it was trained since the rule or the imported champion was registered; otherwise null.</summary>
    public int? FindGiven(RetrainedTask champion) =>
        (champion.IsRule || champion.IsImported) && Given > champion.Version.Id.Version
            ? Given
            : null;
}
