namespace OrleansMl.Contracts.Federated;

/// <summary>The spec of a federated job: the parsed YAML and its source text. References are resolved at submission.</summary>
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

    /// <summary>Differential privacy; null: none.</summary>
    [Id(9)]
    public PrivacySpec? Privacy { get; init; }

    /// <summary>Secure aggregation; null: none.</summary>
    [Id(10)]
    public SecureSpec? Secure { get; init; }

    /// <summary>How rounds are evaluated; null disables evaluation.</summary>
    [Id(11)]
    public FederatedEvaluationSpec? Evaluation { get; init; }

    /// <summary>When the job ends.</summary>
    [Id(12)]
    public required StoppingSpec Stop { get; init; }

    /// <summary>When an alias moves to a registered version; null: never.</summary>
    [Id(13)]
    public PromotionSpec? Promotion { get; init; }

    /// <summary>When an accepted update is durable.</summary>
    [Id(14)]
    public UpdateDurability Durability { get; init; } = UpdateDurability.Group;

    /// <summary>The seed for cohort sampling; 0 uses a system-generated seed for each round.</summary>
    [Id(15)]
    public long Seed { get; init; }

    /// <summary>The caller who submitted the job.</summary>
    [Id(16)]
    public string SubmittedBy { get; init; } = "";
}
