using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Core.Trends;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Upgrades;

namespace OrleansMl.Federated.Jobs;

/// <summary>
/// The persistent state of a federated job. Collections are immutable. Only the latest finished round is included, to
/// keep it small.
/// </summary>
[GenerateSerializer]
[Alias("oml.FederatedJobState")]
[FederatedJobUpgrades]
internal sealed record FederatedJobState
{
    /// <summary>Null only if the job does not exist.</summary>
    [Id(0)]
    public FederatedSpec? Spec { get; init; }

    /// <summary>A pending change that replaces the spec when the next round opens.</summary>
    [Id(1)]
    public FederatedSpec? NextSpec { get; init; }

    /// <summary>The revision with which the spec was last changed.</summary>
    [Id(2)]
    public long SpecRevision { get; init; }

    [Id(3)]
    public FederatedJobPhase Phase { get; init; }

    [Id(4)]
    public long Revision { get; init; }

    /// <summary>Null until the initial model has been prepared.</summary>
    [Id(5)]
    public PreparedModel? Start { get; init; }

    /// <summary>Recent base weights, oldest first. The last entry belongs to the open or next round.</summary>
    [Id(6)]
    public IReadOnlyList<ArtifactId> Bases { get; init; } = [];

    [Id(7)]
    public ArtifactId? ServerState { get; init; }

    /// <summary>Artifacts that the job no longer needs but may still reference.</summary>
    [Id(8)]
    public IReadOnlyList<ArtifactId> Dropped { get; init; } = [];

    /// <summary>The newest round.</summary>
    [Id(9)]
    public RoundPlan? Round { get; init; }

    [Id(10)]
    public RoundPhase RoundPhase { get; init; }

    /// <summary>The label sets eligible for the round; null means all.</summary>
    [Id(11)]
    public IReadOnlyList<int>? LabelSets { get; init; }

    /// <summary>The round's sampled devices, packed; empty if devices are admitted in arrival order.</summary>
    [Id(12)]
    public ReadOnlyMemory<byte> Members { get; init; }

    /// <summary>The number of eligible devices at the last count.</summary>
    [Id(13)]
    public long Population { get; init; }

    /// <summary>
    /// Devices that sit out, newest round first: recent cohorts with Poisson sampling, and otherwise recent
    /// contributors.
    /// </summary>
    [Id(14)]
    public IReadOnlyList<ReadOnlyMemory<byte>> Earlier { get; init; } = [];

    [Id(15)]
    public DateTimeOffset? SealedAt { get; init; }

    /// <summary>The results of the round's leaves, from the Combining phase on.</summary>
    [Id(16)]
    public IReadOnlyList<LeafResult> Leaves { get; init; } = [];

    /// <summary>The aggregated result, during the Registering phase.</summary>
    [Id(17)]
    public CombinedRound? Result { get; init; }

    /// <summary>During the Registering phase, the reason why the job ends with this version; null if it continues.</summary>
    [Id(18)]
    public string? Last { get; init; }

    [Id(19)]
    public RoundRecord? LastRound { get; init; }

    /// <summary>The number of successful rounds.</summary>
    [Id(20)]
    public int Succeeded { get; init; }

    /// <summary>The number of failed rounds since the last success.</summary>
    [Id(21)]
    public int FailedRounds { get; init; }

    /// <summary>The earliest time at which the next round may open.</summary>
    [Id(22)]
    public DateTimeOffset? OpenAt { get; init; }

    /// <summary>The smoothed time between round openings; 0 until it is known.</summary>
    [Id(23)]
    public double PeriodSeconds { get; init; }

    [Id(24)]
    public bool PauseRequested { get; init; }

    [Id(25)]
    public PrivacySpent? Privacy { get; init; }

    [Id(26)]
    public ModelVersionId? Version { get; init; }

    [Id(27)]
    public string? Error { get; init; }

    [Id(28)]
    public DateTimeOffset SubmittedAt { get; init; }

    [Id(29)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Whether masks were the default at the job's submission, so that their absence deserves a note.</summary>
    [Id(113)]
    public bool ExpectsMasks { get; init; }

    /// <summary>The total number of successful rounds that the privacy budget allows; null without a budget.</summary>
    [Id(30)]
    public int? BudgetRounds { get; init; }

    /// <summary>The number of leaves in the last round, which cleanup fences if that round failed.</summary>
    [Id(31)]
    public int LastLeaves { get; init; }

    /// <summary>The result of the latest successful round, used for clipping and screening in later rounds.</summary>
    [Id(32)]
    public CombinedRound? Newest { get; init; }

    /// <summary>Describes the latest round with values out of range. It outlasts that round, because few cohorts may include such a device.</summary>
    [Id(80)]
    public string? BoundedNote { get; init; }

    /// <summary>Persisted before cancellation starts, so that an interrupted cancellation is completed.</summary>
    [Id(33)]
    public bool CancelRequested { get; init; }

    /// <summary>Whether the latest weights have not been registered as a version.</summary>
    [Id(34)]
    public bool Unversioned { get; init; }

    /// <summary>Bytes that devices downloaded in finished rounds.</summary>
    [Id(35)]
    public long BytesDown { get; init; }

    /// <summary>Bytes that devices uploaded in finished rounds.</summary>
    [Id(36)]
    public long BytesUp { get; init; }

    /// <summary>Poisson cohorts that were below the quorum and were sampled again.</summary>
    [Id(37)]
    public int ResampledCohorts { get; init; }

    /// <summary>The identities of the callers who submitted, changed or resumed the job.</summary>
    [Id(38)]
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>Whether the round's privacy cost was reserved from the budgets of its sampled devices.</summary>
    [Id(39)]
    public bool IsReserved { get; init; }

    /// <summary>What the last round costs its devices; null without privacy.</summary>
    [Id(40)]
    public DeviceCharge? LastCharge { get; init; }

    /// <summary>The secret key of the job's draws; null before the first one.</summary>
    [Id(41)]
    public byte[]? SamplingKey { get; init; }

    /// <summary>The number of the next draw. It differs from the round's, because a draw with too few devices is skipped.</summary>
    [Id(42)]
    public long NextDraw { get; init; }

    /// <summary>When the devices of later draws are due, or null if all devices check in for every round.</summary>
    [Id(43)]
    public RoundTimetable? Timetable { get; init; }

    /// <summary>The round's reserves, packed.</summary>
    [Id(44)]
    public ReadOnlyMemory<byte> Reserves { get; init; }

    [Id(45)]
    public DateTimeOffset ReservesAt { get; init; }

    /// <summary>The packed devices that have had their turn; see <see cref="DeviceTurns"/>.</summary>
    [Id(100)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ReadOnlyMemory<byte> Contributors { get; init; }

    /// <summary>The number of failed rounds that cost no privacy budget.</summary>
    [Id(47)]
    public int UnchargedRounds { get; init; }

    /// <summary>The number of successful evaluation and statistics rounds.</summary>
    [Id(48)]
    public int MeasuredRounds { get; init; }

    /// <summary>Whether devices must evaluate the latest weights before the job trains on or ends.</summary>
    [Id(49)]
    public bool IsEvaluationDue { get; init; }

    /// <summary>The result of the latest evaluation round.</summary>
    [Id(50)]
    public CombinedRound? Evaluated { get; init; }

    /// <summary>The result of the statistics round.</summary>
    [Id(51)]
    public CombinedRound? Counted { get; init; }

    /// <summary>The task that imports the synthetic rows of <see cref="Counted"/>, once it has been submitted.</summary>
    [Id(52)]
    public string? ImportTask { get; init; }

    /// <summary>The dataset version with those rows, once it exists.</summary>
    [Id(53)]
    public DatasetVersionId? Imported { get; init; }

    /// <summary>The latest rollback of the database for which this private job was paused.</summary>
    [Id(54)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DatabaseRollback? Rollback { get; init; }

    /// <summary>Whether <see cref="Version"/> was promoted; null without promotion rules.</summary>
    [Id(60)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PromotionDecision? Promotion { get; init; }

    /// <summary>What the latest evaluation on devices compares with. The scoring of <see cref="Start"/> has that version's weights.</summary>
    [Id(70)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundComparison? Comparison { get; init; }

    /// <summary>The recent scores and update norms; null until a round has recorded them.</summary>
    [Id(71)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JobTrend? Trend { get; init; }

    /// <summary>The result of the due evaluation's first round, which scored the model without its new inputs; otherwise null.</summary>
    [Id(110)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public CombinedRound? WithoutNew { get; init; }

    /// <summary>The totals of the latest training round, if <see cref="ServerState"/> is a curvature; otherwise null.</summary>
    [Id(111)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RoundTotals? Trained { get; init; }

    /// <summary>Whether the job has had to open a round to all devices, after which none counts as held out.</summary>
    [Id(112)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsHoldOutLifted { get; init; }

    /// <summary>The state that a restore brings back; null unless the resource is in the trash. Empty once it is purged.</summary>
    [Id(90)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FederatedJobState? Trashed { get; init; }
}
