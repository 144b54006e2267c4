using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Serving.Watching;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// How a model's live requests are monitored: drift from the training data, payload logging, outliers and alerts. Without this
/// section, nothing is monitored and requests have no overhead.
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

    /// <summary>The reference dataset version. Null means the training dataset from the version's lineage; an imported model has none.</summary>
    [Id(1)]
    public DatasetVersionId? Reference { get; init; }

    /// <summary>The split of the reference dataset: <c>train</c>, <c>validation</c> or <c>test</c>.</summary>
    /// <value>The default is <c>train</c>.</value>
    [Id(2)]
    public string ReferenceSplit { get; init; } = "train";

    /// <summary>
    /// Maps inputs and outputs to dataset columns with different names, as <c>"input": "column"</c>; at most 1,000. Models trained on the
    /// cluster do not need this mapping.
    /// </summary>
    [Id(3)]
    public IReadOnlyDictionary<string, string> Columns { get; init; } =
        new Dictionary<string, string>();

    /// <summary>
    /// The window length in seconds, 10 to 86,400. Windows are aligned to the Unix epoch: with a length of 300, they start at 12:00, 12:05
    /// and so on.
    /// </summary>
    /// <value>The default is 300.</value>
    [Id(4)]
    [Range(10, 86_400)]
    public int WindowSeconds { get; init; } = 300;

    /// <summary>The number of closed windows to retain, 1 to 96.</summary>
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

    /// <summary>How requests unlike the training data are detected; null disables outlier detection.</summary>
    [Id(8)]
    public OutlierPolicy? Outliers { get; init; }

    /// <summary>Which requests are logged to a dataset; null disables payload logging.</summary>
    [Id(9)]
    public PayloadPolicy? Payloads { get; init; }

    /// <summary>How predictions are stored to be joined with ground truth; null disables quality monitoring.</summary>
    [Id(10)]
    public QualityPolicy? Quality { get; init; }

    /// <summary>How rows far from the reference data are detected; null disables the detection.</summary>
    [Id(11)]
    public OutOfDistributionPolicy? OutOfDistribution { get; init; }

    /// <summary>
    /// Whether to enable the built-in alerts on missing values and input drift. A rule in <see cref="Alerts"/> replaces the corresponding
    /// built-in alert. Null means true.
    /// </summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DefaultAlerts { get; init; }
}
