using OrleansMl.Contracts.Documents;

namespace OrleansMl.Grains.Scaling;

/// <summary>When a busy silo moves the grains of models, datasets, feature views and labeling sets to less busy silos.</summary>
public sealed class RebalancingOptions
{
    /// <summary>The configuration section name.</summary>
    public const string Section = "OrleansMl:Rebalancing";

    /// <summary>The interval over which calls are counted. A grain moves only after it was busy for two intervals. Default 10 s.</summary>
    [Range(1, 86_400)]
    public TimeSpan Period { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A silo moves grains only if they receive at least this many calls per second more than on the average silo. Default 10.
    /// </summary>
    [Range(1, 1_000_000_000)]
    public int MinExcessCallsPerSecond { get; set; } = 10;
}
