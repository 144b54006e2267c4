using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Contracts.Federated;

/// <summary>The current state of a federated job.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FederatedJobSnapshot")]
public sealed record FederatedJobSnapshot
{
    /// <summary>The job's spec.</summary>
    [Id(0)]
    public required FederatedSpec Spec { get; init; }

    /// <summary>The job's phase.</summary>
    [Id(1)]
    public required FederatedJobPhase Phase { get; init; }

    /// <summary>The revision number, incremented on each change.</summary>
    [Id(2)]
    public long Revision { get; init; }

    /// <summary>The number of the latest round, counted from 1. The round number is 0 if no round has started yet.</summary>
    [Id(3)]
    public int Round { get; init; }

    /// <summary>The phase of the latest round; null before the first round.</summary>
    [Id(4)]
    public RoundPhase? RoundPhase { get; init; }

    /// <summary>The number of updates accepted in the latest round.</summary>
    [Id(5)]
    public int Accepted { get; init; }

    /// <summary>The deadline of the latest round.</summary>
    [Id(6)]
    public DateTimeOffset? RoundDeadline { get; init; }

    /// <summary>The number of consecutive failed rounds.</summary>
    [Id(7)]
    public int FailedRounds { get; init; }

    /// <summary>The latest finished round.</summary>
    [Id(8)]
    public RoundRecord? LastRound { get; init; }

    /// <summary>The latest weights, in safetensors format.</summary>
    [Id(9)]
    public ArtifactId? Base { get; init; }

    /// <summary>The privacy budget spent.</summary>
    [Id(10)]
    public PrivacySpent? Privacy { get; init; }

    /// <summary>The latest model version that the job registered.</summary>
    [Id(11)]
    public ModelVersionId? Version { get; init; }

    /// <summary>Whether the job will pause when the current round ends.</summary>
    [Id(12)]
    public bool PauseRequested { get; init; }

    /// <summary>The reason why the job failed. If the job succeeded but stopped early, the text explains the early stop.</summary>
    [Id(13)]
    public string? Error { get; init; }

    /// <summary>When the job was submitted.</summary>
    [Id(14)]
    public DateTimeOffset SubmittedAt { get; init; }

    /// <summary>When the job ended.</summary>
    [Id(15)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>
    /// The number of devices that reached each protocol step of the latest round. The devices are counted in the same way as in
    /// <see cref="RoundRecord.Steps"/>.
    /// </summary>
    [Id(16)]
    public IReadOnlyDictionary<string, int> Steps { get; init; } = new Dictionary<string, int>();

    /// <summary>The total size in bytes of the weights that devices downloaded in all rounds.</summary>
    [Id(17)]
    public long BytesDown { get; init; }

    /// <summary>The total size in bytes of the updates that devices sent in all rounds.</summary>
    [Id(18)]
    public long BytesUp { get; init; }

    /// <summary>How many times Poisson sampling had to be repeated because it selected too few devices for a round.</summary>
    [Id(19)]
    public int ResampledCohorts { get; init; }

    /// <summary>The number of successful rounds. Only successful rounds count towards <c>stop.rounds</c>.</summary>
    [Id(20)]
    public int? SucceededRounds { get; init; }

    /// <summary>The training graph and its requirements, or null if the job has none or is still being prepared.</summary>
    [Id(30)]
    public DeviceGraph? Graph { get; init; }

    /// <summary>The number of weights that devices exchange with the server in a round, or null if the job is still being prepared.</summary>
    [Id(31)]
    public long? SharedWeights { get; init; }

    /// <summary>What preparation found out about the model, such as what is trained or why there is no training graph. May be null.</summary>
    [Id(32)]
    public IReadOnlyList<string>? Notes { get; init; }

    /// <summary>The <see cref="RoundRecord.Declined"/> check-ins of the latest round or, if it has none, of the round before.</summary>
    [Id(33)]
    public IReadOnlyDictionary<string, int>? Declined { get; init; }

    /// <summary>The statistics of the devices' columns, or null if the job has not collected any.</summary>
    [Id(34)]
    public FederatedStatistics? Statistics { get; init; }

    /// <summary>The latest evaluation on the devices' held-out examples, or null if there is none.</summary>
    [Id(35)]
    public Evaluation? Evaluation { get; init; }

    /// <summary>The number of successful evaluation and statistics rounds. They do not count towards <c>stop.rounds</c>.</summary>
    [Id(36)]
    public int MeasuredRounds { get; init; }

    /// <summary>The number of failed rounds that cost no privacy budget.</summary>
    [Id(37)]
    public int UnchargedRounds { get; init; }

    /// <summary>Whether <see cref="Version"/> was promoted, and why. Null without promotion rules, or if no decision was recorded.</summary>
    [Id(38)]
    public PromotionDecision? Promotion { get; init; }
}
