using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Core.Outcomes;

/// <summary>The attempts to replace one champion.</summary>
public sealed record ChampionProgress
{
    public int Champion { get; init; }

    /// <summary>The usual served loss when it became the champion; null if that is unknown.</summary>
    public double? Loss { get; init; }

    /// <summary>How many updates were begun.</summary>
    public int Attempts { get; init; }

    /// <summary>How many cycles in a row have failed after collecting.</summary>
    public int Failures { get; init; }

    /// <summary>The active alert on them.</summary>
    public AlertSnapshot? FailureAlert { get; init; }

    /// <summary>The version of the dataset that the last update learned.</summary>
    public int Dataset { get; init; }

    /// <summary>The version of the open rows that the last update learned; null if there were none.</summary>
    public int? Open { get; init; }

    /// <summary>The version that was trained from scratch, because the champion is no basis for updates, or the last one that learned from a topic; null if there is none.</summary>
    public int? Basis { get; init; }
}
