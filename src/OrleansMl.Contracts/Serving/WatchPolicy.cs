using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// How a model's live requests are monitored: drift from the training data, payload logging, outliers and alerts. If the serving
/// policy has no <c>watch</c> section, nothing is monitored, and monitoring adds no overhead to requests.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.WatchPolicy")]
public sealed record WatchPolicy
{
    /// <summary>The fraction of requests included in the statistics, above 0 and at most 1. Requests are sampled by a hash of their ID.</summary>
    /// <value>The default is 1.</value>
    [Id(0)]
    [Range(0, 1, Above = true)]
    public double Sample { get; init; } = 1;

    /// <summary>
    /// The dataset version that live requests are compared with to detect drift. Null selects the dataset that the model version was
    /// trained on. An imported model has a default reference dataset only if it was imported with <c>--dataset</c>.
    /// </summary>
    [Id(1)]
    public DatasetVersionId? Reference { get; init; }

    /// <summary>The split of the reference dataset: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    /// <value>The default is <c>train</c>.</value>
    [Id(2)]
    public string ReferenceSplit { get; init; } = "train";

    /// <summary>
    /// Maps model inputs and outputs to differently named columns of the reference dataset. Give up to 1,000 entries of the form
    /// <c>"input": "column"</c>. Models trained on the cluster need no column mapping.
    /// </summary>
    [Id(3)]
    public IReadOnlyDictionary<string, string> Columns { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// The length of each monitoring time window in seconds, 10 to 86,400. Time windows are aligned to the Unix epoch, so 300-second
    /// windows start at 12:00, 12:05 and so on.
    /// </summary>
    /// <value>The default is 300.</value>
    [Id(4)]
    [Range(10, 86_400)]
    public int WindowSeconds { get; init; } = 300;

    /// <summary>The number of completed time windows to retain, 1 to 96.</summary>
    /// <value>The default is 12.</value>
    [Id(5)]
    [Range(1, 96)]
    public int KeptWindows { get; init; } = 12;

    /// <summary>The number of bins in a numeric histogram, 2 to 50. Each bin holds an approximately equal fraction of the reference data.</summary>
    /// <value>The default is 10.</value>
    [Id(6)]
    [Range(2, 50)]
    public int Bins { get; init; } = 10;

    /// <summary>The alert rules; at most 50.</summary>
    [Id(7)]
    public IReadOnlyList<AlertRule> Alerts { get; init; } = [];

    /// <summary>The settings for detecting requests that are unlike the training data, or null to disable outlier detection.</summary>
    [Id(8)]
    public OutlierPolicy? Outliers { get; init; }

    /// <summary>The settings for logging requests to a dataset, or null to disable payload logging.</summary>
    [Id(9)]
    public PayloadPolicy? Payloads { get; init; }

    /// <summary>The settings for storing predictions and joining them with ground truth, or null to disable quality monitoring.</summary>
    [Id(10)]
    public QualityPolicy? Quality { get; init; }

    /// <summary>
    /// The settings for detecting input rows that are far from the reference data, or null to disable out-of-distribution detection.
    /// </summary>
    [Id(11)]
    public OutOfDistributionPolicy? OutOfDistribution { get; init; }

    /// <summary>
    /// Whether to enable the built-in alerts on broken inputs, rejected requests, quality and labels. They are enabled if the setting is null.
    /// </summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DefaultAlerts { get; init; }

    /// <summary>
    /// Whether the built-in alerts are only two simple rules: any large drift of an input, and any large increase in its missing
    /// values. Null means false.
    /// </summary>
    [Id(13)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? LegacyAlerts { get; init; }
}
