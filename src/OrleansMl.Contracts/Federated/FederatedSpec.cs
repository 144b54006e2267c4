using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// The specification of a federated job, which holds both the parsed settings and the original YAML. The model and dataset references in
/// the YAML are resolved when the job is submitted.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedSpec")]
public sealed record FederatedSpec
{
    /// <summary>The YAML as it was submitted.</summary>
    [Id(0)]
    public required string Config { get; init; }

    /// <summary>The job's name, which is also its grain key.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>The model to train.</summary>
    [Id(2)]
    public required FederatedModel Model { get; init; }

    /// <summary>The selection of devices for each round.</summary>
    [Id(3)]
    public CohortSpec Cohort { get; init; } = new();

    /// <summary>The local training that a device performs in a round.</summary>
    [Id(4)]
    public LocalWork Work { get; init; } = new();

    /// <summary>How the server applies the mean update to the weights.</summary>
    [Id(5)]
    public StrategySpec Strategy { get; init; } = new();

    /// <summary>How updates are aggregated.</summary>
    [Id(6)]
    public AggregationSpec Aggregation { get; init; } = new();

    /// <summary>How devices encode their updates.</summary>
    [Id(7)]
    public UpdateEncodingSpec Update { get; init; } = new();

    /// <summary>Which updates are rejected or scaled down.</summary>
    [Id(8)]
    public ScreeningSpec Screening { get; init; } = new();

    /// <summary>The differential privacy settings, or null to train without differential privacy.</summary>
    [Id(9)]
    public PrivacySpec? Privacy { get; init; }

    /// <summary>The secure aggregation settings, or null if devices send their updates unmasked.</summary>
    [Id(10)]
    public SecureSpec? Secure { get; init; }

    /// <summary>How rounds are evaluated; null disables evaluation.</summary>
    [Id(11)]
    public FederatedEvaluationSpec? Evaluation { get; init; }

    /// <summary>The conditions under which the job ends.</summary>
    [Id(12)]
    public required StoppingSpec Stop { get; init; }

    /// <summary>The rules for promoting the job's model versions to an alias, such as <c>champion</c>. Null turns promotion off.</summary>
    [Id(13)]
    public PromotionSpec? Promotion { get; init; }

    /// <summary>The point at which an accepted update is written to the database.</summary>
    [Id(14)]
    public UpdateDurability Durability { get; init; } = UpdateDurability.Group;

    /// <summary>The seed for sampling each round's devices. If the seed is 0, the system generates a new seed for each round.</summary>
    [Id(15)]
    public long Seed { get; init; }

    /// <summary>The caller who submitted the job.</summary>
    [Id(16)]
    public string SubmittedBy { get; init; } = "";

    /// <summary>The statistics that the job collects before it trains, or null for none.</summary>
    [Id(17)]
    public StatisticsSpec? Statistics { get; init; }

    /// <summary>Whether the job's definition names no quorum, so that rounds may need fewer updates after devices have fallen silent.</summary>
    [Id(30)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasDefaultQuorum { get; init; }
}
