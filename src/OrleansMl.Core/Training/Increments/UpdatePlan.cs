using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Increments;

/// <summary>The settings of an update, which adds a correction for recent rows to a stable model of all rows.</summary>
public sealed record UpdatePlan
{
    /// <summary>The most old rows to train on; null to choose them by the number of new rows.</summary>
    public int? Replay { get; init; }

    /// <summary>Whether the configuration names open rows.</summary>
    public bool HasOpenRows { get; init; }

    /// <summary>The settings of the trees that join the stable model; null for other models.</summary>
    public TreesConfig? StableTrees { get; init; }

    /// <summary>The settings of the trees that correct the stable model toward recent rows; null for other models.</summary>
    public TreesConfig? RecentTrees { get; init; }

    /// <summary>The settings of the trees that correct the stable model toward all rows alike; null for other models.</summary>
    public TreesConfig? LongRunTrees { get; init; }

    /// <summary>Whether the configuration sets the number of new trees, which otherwise falls with the fraction of new rows.</summary>
    public bool HasFixedRounds { get; init; }
}
