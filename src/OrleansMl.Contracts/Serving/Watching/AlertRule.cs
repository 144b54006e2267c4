using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;
using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>A rule that raises an alert when a metric breaches a threshold for a given number of time windows.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.AlertRule")]
public sealed record AlertRule
{
    private const WatchMeasure Unset = (WatchMeasure)(-1);

    /// <summary>Creates a rule on a <see cref="Measure"/>.</summary>
    public AlertRule() { }

    /// <summary>Creates a rule on a <see cref="Metric"/> of the model's task.</summary>
    [JsonConstructor, SetsRequiredMembers]
    public AlertRule(string name, string? metric = null)
    {
        Name = name;
        Metric = metric;
    }

    /// <summary>The rule's name, which must be a valid resource name and unique within the monitoring policy.</summary>
    [Id(0)]
    [JsonRequired]
    public required string Name { get; init; }

    /// <summary>
    /// What to measure; a request that sets <see cref="Metric"/> can omit it. Such a rule shows <c>accuracy</c> here, or <c>outlierShare</c> for
    /// <c>anomaly_rate</c>, because responses always have a measure.
    /// </summary>
    [Id(1)]
    public required WatchMeasure Measure
    {
        get =>
            field != Unset || Metric is null ? field
            : Metric == "anomaly_rate" ? WatchMeasure.OutlierShare
            : WatchMeasure.Accuracy;
        init;
    } = Unset;

    /// <summary>
    /// The model input or output to measure. If null, the rule checks all inputs and outputs that support the metric. Each can raise its
    /// own alert. Leave this property null for a metric that describes the whole model, such as accuracy.
    /// </summary>
    [Id(2)]
    public string? Feature { get; init; }

    /// <summary>The threshold above which the alert is raised. Specify exactly one of <see cref="Above"/> and <see cref="Below"/>.</summary>
    [Id(3)]
    public double? Above { get; init; }

    /// <summary>The threshold below which the alert is raised.</summary>
    [Id(4)]
    public double? Below { get; init; }

    /// <summary>
    /// The number of time windows over which the alert's metric is computed. With 3, it covers the last three completed windows. The
    /// range is from 1 to the monitoring policy's <c>keptWindows</c>.
    /// </summary>
    /// <value>The default is 1.</value>
    [Id(5)]
    public int Windows { get; init; } = 1;

    /// <summary>
    /// How many consecutive measurements must breach the threshold before the alert is raised, 1 to 96. A measurement is taken
    /// whenever a monitoring time window ends. A single measurement within the threshold clears the alert.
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
    /// The alias or number of a baseline version to compare with, for quality metrics only. With a baseline, the threshold applies to a
    /// difference: the monitored version's score minus the baseline's. Both scores cover the same time windows. Without a baseline, the
    /// threshold applies to the
    /// metric itself.
    /// </summary>
    [Id(8)]
    public string? Baseline { get; init; }

    /// <summary>
    /// A metric of the model's task, such as <c>ndcg_at_10</c>, <c>recall</c> or <c>mase</c>, in place of <see cref="Measure"/>. All but
    /// <c>anomaly_rate</c> need ground truth.
    /// </summary>
    [Id(9)]
    public string? Metric { get; init; }
}
