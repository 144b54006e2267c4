using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>
/// A training request. The YAML in <see cref="Config"/> is the authoritative source of the run's settings. The other
/// properties hold copies of the settings that the cluster needs to schedule the run. A spec changes only when an online run
/// continues from a retrained version, or when a run starts again with new defaults.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingRunSpec")]
public sealed record TrainingRunSpec
{
    /// <summary>The complete training configuration, as YAML.</summary>
    [Id(0)]
    public required string Config { get; init; }

    /// <summary>The run's display name.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The model name under which the run registers its new version.</summary>
    [Id(2)]
    public required string Model { get; init; }

    /// <summary>The fingerprint of the application's class that the version is trained on; null if there is none.</summary>
    [Id(210)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? RowClass { get; init; }

    /// <summary>The exact dataset version.</summary>
    [Id(3)]
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The dataset version with the open rows that an update's correction learns; null if there is none.</summary>
    [Id(260)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Datasets.DatasetVersionId? OpenRows { get; init; }

    /// <summary>
    /// The accelerator that the run needs: <c>cpu</c>, <c>cuda</c> or <c>auto</c>. With <c>auto</c>, the run uses a GPU if one is free, and
    /// a CPU otherwise.
    /// </summary>
    [Id(4)]
    public required string Accelerator { get; init; }

    /// <summary>
    /// The number of failed attempts after which the run itself fails. An attempt does not count as failed if its silo crashed or left the
    /// cluster.
    /// </summary>
    [Id(5)]
    public int MaxAttempts { get; init; } = 3;

    /// <summary>
    /// The conditions for promotion. If the new model version meets all of them, it receives the alias <see cref="PromotionAlias"/>. If
    /// the run has no promotion
    /// rules, the alias does not move.
    /// </summary>
    [Id(6)]
    public IReadOnlyList<string> PromotionRules { get; init; } = [];

    /// <summary>The alias that moves to the new model version if all promotion rules pass.</summary>
    [Id(7)]
    public string PromotionAlias { get; init; } = "champion";

    /// <summary>The number of most recent checkpoints to keep.</summary>
    [Id(8)]
    public int KeepCheckpoints { get; init; } = 2;

    /// <summary>The labels and label values that a silo must have to execute the run.</summary>
    [Id(9)]
    public IReadOnlyDictionary<string, string> RequiredLabels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>The revision of the defaults for settings that the configuration omits. The cluster sets it. An unfinished run starts again if an upgrade has changed the defaults.</summary>
    [Id(190)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int DefaultsRevision { get; init; }

    /// <summary>Whether inferred inputs read integer IDs as numbers instead of categories, because the model's callers already send them as numbers.</summary>
    [Id(191)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool KeepsNumericIds { get; init; }

    /// <summary>
    /// The caller who submitted the run. Among runs of equal priority, the scheduler favors the submitter who is using the fewest compute slots.
    /// </summary>
    [Id(11)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>The run's priority, from -100 to 100. Runs with a higher priority are scheduled first.</summary>
    [Id(12)]
    public int Priority { get; init; }

    /// <summary>The model version to warm-start from, or null to train from scratch.</summary>
    [Id(13)]
    public TrainingStart? Start { get; init; }

    /// <summary>The number of compute slots that train the model together.</summary>
    [Id(14)]
    public int Workers { get; init; } = 1;

    /// <summary>The topic whose events the run trains on, or null if the run trains on the dataset's rows.</summary>
    [Id(15)]
    public string? Topic { get; init; }

    /// <summary>
    /// The source of each model input: a dataset column or a feature view. If the run uses feature views, <c>Data</c> names the original
    /// dataset. <see cref="Dataset"/> then names the result of joining the features to it. <c>Data</c> is null if it was not recorded.
    /// </summary>
    [Id(20)]
    public Models.DataRequirement? Data { get; init; }

    /// <summary>
    /// Whether each attempt starts with a sanity check. The sanity check trains on a handful of rows, and fails the run if the model cannot
    /// fit them.
    /// </summary>
    [Id(35)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ChecksSanity { get; init; }

    /// <summary>The differential privacy guarantee that the run provides, or null if the run trains without differential privacy.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyGuarantee? Privacy { get; init; }

    /// <summary>The privacy policy that the dataset had when the run was planned; null if the dataset is not private.</summary>
    [Id(61)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyPolicy? DatasetPolicy { get; init; }

    /// <summary>The pretrained encoders of the model's inputs; null if there are none.</summary>
    [Id(110)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PinnedEncoder>? Encoders { get; init; }

    /// <summary>The configuration that an online run was submitted with, if it has since continued from another version; otherwise null.</summary>
    [Id(170)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SubmittedConfig { get; init; }

    /// <summary>The number of events that such a run had consumed before it continued from <see cref="Start"/>; otherwise null.</summary>
    [Id(171)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? EventsBefore { get; init; }

    /// <summary>The rows that the run's version will have seen; null if they were not recorded.</summary>
    [Id(220)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Models.SeenRows? Seen { get; init; }

    // For the rolling upgrade only: without these flags, a silo of the previous release would plan with its oldest defaults.
    [Id(10)]
    [JsonInclude]
    internal bool DataDecides
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    [Id(95)]
    [JsonInclude]
    internal bool UsesRevisedDefaults
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    [Id(96)]
    [JsonInclude]
    internal bool UsesTextVocabulary
    {
        get => field || DefaultsRevision > 0;
        init;
    }

    /// <summary>
    /// The text that was submitted, if the storage has since respelled <see cref="Config"/>; otherwise null. The run's checkpoints and its
    /// lineage hold hashes of this text.
    /// </summary>
    [Id(230)]
    [System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
    public string? OriginalConfig { get; init; }
}
