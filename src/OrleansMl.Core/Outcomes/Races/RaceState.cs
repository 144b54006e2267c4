using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>What the race of continuous training remembers between cycles.</summary>
public sealed record RaceState
{
    /// <summary>The user's own latest training; null if it is unknown.</summary>
    public int? First { get; init; }

    /// <summary>Earlier predictions do not count, because the versions that made them were replaced or rolled back.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>The constant as some earlier cycles knew it, oldest first.</summary>
    public IReadOnlyList<KnownConstant> Constants { get; init; } = [];

    public RaceTally AgainstConstant { get; init; } = new();

    public RaceTally AgainstFirst { get; init; } = new();

    public RuleRace Rule { get; init; } = new();

    /// <summary>The last replacement, which may or may not have been promoted.</summary>
    public Replacement? Replacement { get; init; }

    /// <summary>The replacement with which the tallies began; null if they began otherwise.</summary>
    public Replacement? Promoted { get; init; }

    /// <summary>The active alert on a lost race.</summary>
    public AlertSnapshot? Alert { get; init; }
}
