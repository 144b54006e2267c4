using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Training;

/// <summary>An immutable training request. The YAML configuration is authoritative. The other properties repeat the settings that the cluster needs to schedule the run.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.TrainingRunSpec")]
public sealed record TrainingRunSpec
{
    /// <summary>The whole configuration, YAML.</summary>
    [Id(0)]
    public required string Config { get; init; }

    /// <summary>The run's display name.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>Model that the version is registered under.</summary>
    [Id(2)]
    public required string Model { get; init; }

    /// <summary>The exact dataset version.</summary>
    [Id(3)]
    public required Datasets.DatasetVersionId Dataset { get; init; }

    /// <summary>The accelerator that the slot must have: <c>cpu</c>, <c>cuda</c>, or <c>auto</c> for a free GPU if there is one and a CPU otherwise.</summary>
    [Id(4)]
    public required string Accelerator { get; init; }

    /// <summary>The limit on failed attempts, after which the run itself fails. An attempt does not count if its silo crashed or left the cluster.</summary>
    [Id(5)]
    public int MaxAttempts { get; init; } = 3;

    /// <summary>The conditions that must all hold for the alias to move. If empty, the alias does not move.</summary>
    [Id(6)]
    public IReadOnlyList<string> PromotionRules { get; init; } = [];

    /// <summary>The alias that the rules move.</summary>
    [Id(7)]
    public string PromotionAlias { get; init; } = "champion";

    /// <summary>The number of most recent checkpoints to keep.</summary>
    [Id(8)]
    public int KeepCheckpoints { get; init; } = 2;

    /// <summary>Labels that the slot's silo must have, with these values.</summary>
    [Id(9)]
    public IReadOnlyDictionary<string, string> RequiredLabels { get; init; } =
        new Dictionary<string, string>();

    /// <summary>Whether omitted settings are inferred from the data. If false, the run uses the fixed defaults of release 0.1.0. The value is false when a silo of that release submitted the run or might resume it.</summary>
    [Id(10)]
    public bool DataDecides { get; init; }

    /// <summary>The submitter. Among runs of equal priority, the submitter with fewer slots is scheduled first.</summary>
    [Id(11)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>The priority, -100 to 100; higher values are scheduled first.</summary>
    [Id(12)]
    public int Priority { get; init; }

    /// <summary>The version to warm-start from; null trains from scratch.</summary>
    [Id(13)]
    public TrainingStart? Start { get; init; }

    /// <summary>The number of slots that train the model together.</summary>
    [Id(14)]
    public int Workers { get; init; } = 1;

    /// <summary>The topic whose events the run trains on; null trains on the dataset's rows.</summary>
    [Id(15)]
    public string? Topic { get; init; }

    /// <summary>The data that the model needs. If the run uses feature views, this property names the original dataset, while <see cref="Dataset"/> names the joined rows. Null for runs submitted by release 0.2.0 or earlier.</summary>
    [Id(20)]
    public Models.DataRequirement? Data { get; init; }

    /// <summary>Whether each attempt first fits a handful of rows, and fails the run if the configuration cannot.</summary>
    [Id(35)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool ChecksSanity { get; init; }

    /// <summary>The differential privacy that the run provides; null if it trains without it.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyGuarantee? Privacy { get; init; }

    /// <summary>The privacy policy that the dataset had when the run was planned; null if the dataset is not private.</summary>
    [Id(61)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Privacy.PrivacyPolicy? DatasetPolicy { get; init; }
}
