using OrleansMl.Contracts.Documents;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Documents;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>The keys of a federated job's document, with references unresolved.</summary>
internal sealed record FederatedContent
{
    /// <summary>The limit up to which documents represent integers exactly.</summary>
    public const long MaxSeed = (1L << 53) - 1;

    [Key("The job's name.")]
    [Text(DocumentTexts.Resource, 100, DocumentTexts.ResourcePattern)]
    public required string Name { get; init; }

    [Key(
        "The model to train and where its versions are registered.",
        Unset = "required, unless the job only collects statistics"
    )]
    public ModelContent? Model { get; init; }

    [Key(
        "Statistics of the devices' columns, which the job's first round collects.",
        Unset = "none"
    )]
    public StatisticsSpec? Statistics { get; init; }

    [Key("Selection of the devices for a round.")]
    public CohortSpec Cohort { get; init; } = new();

    [Key("Local training on each device in a round.")]
    public LocalWork Work { get; init; } = new();

    [Key("The server optimizer that applies the mean update.")]
    public StrategyParameters Strategy { get; init; } = new();

    [Key("How updates are aggregated.")]
    public AggregationParameters Aggregation { get; init; } = new();

    [Key("How devices encode their updates.")]
    public UpdateEncodingSpec Update { get; init; } = new();

    [Key("Checks that reject or scale down suspicious updates from devices.")]
    public ScreeningSpec Screening { get; init; } = new();

    [Key("Differential privacy.")]
    public PrivacySpec? Privacy { get; init; }

    [Key(
        "Secure aggregation: the server sees only sums of updates.",
        Unset = "on, except in a simulation, or with a setting that needs each device's update"
    )]
    public SecureSpec? Secure { get; init; }

    [Key("How rounds are evaluated.", Unset = "no evaluation")]
    public EvaluationContent? Evaluation { get; init; }

    [Key("When the job ends.", Unset = "required, unless the job only collects statistics")]
    public StoppingSpec? Stop { get; init; }

    [Key(
        "When to promote a model version from this job by pointing an alias at it.",
        Unset = "never"
    )]
    public PromotionContent? Promotion { get; init; }

    [Key(
        "How the devices' accepted updates are saved. With 'group', updates that arrive together are saved in one transaction. With 'each', every update is saved separately. With 'memory', updates stay in memory until the round ends."
    )]
    public UpdateDurability Durability { get; init; } = UpdateDurability.Group;

    [Key(
        "The random seed for sampling each round's devices. If set to 0, each round uses a new seed."
    )]
    [Range(0, MaxSeed)]
    public long Seed { get; init; }
}
