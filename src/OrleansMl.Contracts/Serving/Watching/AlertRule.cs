using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A rule that raises an alert when a metric breaches a threshold for a number of windows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AlertRule")]
public sealed record AlertRule
{
    /// <summary>The rule's name: a resource name that is unique in the policy.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>The metric.</summary>
    [Id(1)]
    public required WatchMeasure Measure { get; init; }

    /// <summary>The input or output to measure; null measures each one that has the metric, with a separate alert. Omit it for model-level metrics.</summary>
    [Id(2)]
    public string? Feature { get; init; }

    /// <summary>The threshold above which the alert is raised. Specify exactly one of <see cref="Above"/> and <see cref="Below"/>.</summary>
    [Id(3)]
    public double? Above { get; init; }

    /// <summary>The threshold below which the alert is raised.</summary>
    [Id(4)]
    public double? Below { get; init; }

    /// <summary>The number of latest closed windows that are measured together, 1 to the policy's <c>keptWindows</c>.</summary>
    /// <value>The default is 1.</value>
    [Id(5)]
    public int Windows { get; init; } = 1;

    /// <summary>
    /// How many consecutive measurements must breach the threshold before the alert is raised, 1 to 96. A measurement is taken whenever
    /// a window closes. A single measurement within the threshold clears the alert.
    /// </summary>
    /// <value>The default is 1.</value>
    [Id(6)]
    [Range(1, 96)]
    public int ForWindows { get; init; } = 1;

    /// <summary>The minimum number of rows needed to raise or clear the alert, 1 or more.</summary>
    /// <value>The default is 200.</value>
    [Id(7)]
    [Range(1, double.PositiveInfinity)]
    public long MinimumSamples { get; init; } = 200;

    /// <summary>
    /// The alias or number of a version to compare with, for quality metrics only. The threshold then applies to each version's metric
    /// minus the baseline's metric over the same windows. If null, the threshold applies to the metric itself.
    /// </summary>
    [Id(8)]
    public string? Baseline { get; init; }
}
