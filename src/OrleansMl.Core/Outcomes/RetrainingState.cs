using System.Text.Json.Serialization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Models;
using OrleansMl.Core.Outcomes.Delays;
using OrleansMl.Core.Outcomes.Leaks;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Outcomes.Tables;

namespace OrleansMl.Core.Outcomes;

/// <summary>What a model's continuous training remembers between cycles. It is stored as JSON.</summary>
public sealed record RetrainingState
{
    private const int RowsPerOutcome = 20;
    private const int FewestOutcomes = 50;
    internal const int MostOutcomes = 5_000;

    /// <summary>When it was first turned on; null if it never was.</summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>How often outcomes were collected.</summary>
    public long Cycles { get; init; }

    /// <summary>The outcomes that could not be joined. The store counts them apart from the other properties.</summary>
    [JsonIgnore]
    public long UnknownOutcomes { get; init; }

    /// <summary>The reports that were taken for retries without proof. The store counts them apart too.</summary>
    [JsonIgnore]
    public long AmbiguousOutcomes { get; init; }

    /// <summary>The unknown outcomes that named another label than their prediction's. The store counts them apart too.</summary>
    [JsonIgnore]
    public long MismatchedOutcomes { get; init; }

    public CollectingState Collecting { get; init; } = new();

    /// <summary>The rows of the user's own latest training, with which the dataset begins.</summary>
    public DatasetVersionId? Source { get; init; }

    /// <summary>The version of the dataset that copied them.</summary>
    public int SourceCopy { get; init; }

    /// <summary>Whether the open cases of those rows are stored; null without a key.</summary>
    public TableOpening? Opening { get; init; }

    /// <summary>The outcomes of predictions up to this time may replace a copied row; null if none can.</summary>
    public DateTimeOffset? LinkedUntil { get; init; }

    /// <summary>That training's configuration.</summary>
    public string Config { get; init; } = "";

    public TrainedSchema Schema { get; init; } = new();

    /// <summary>The rows of the dataset after the last cycle.</summary>
    public long Rows { get; init; }

    /// <summary>The version of <see cref="RetrainingNames.OpenDataset"/> with the young predictions; null if there are none.</summary>
    public int? OpenVersion { get; init; }

    /// <summary>The last cycle's estimate, or the first table's; null if there is neither.</summary>
    public OutcomeDelays? Delays { get; init; }

    /// <summary>Null until a cycle has seen a training of the user's.</summary>
    public LeakWatch? Leaks { get; init; }

    public ScreenMemory Screen { get; init; } = new();

    /// <summary>The incidents that can be accepted, oldest first.</summary>
    public IReadOnlyList<HeldIncident> Incidents { get; init; } = [];

    /// <summary>Whether the next cycle accepts the last incident.</summary>
    public bool Accepts { get; init; }

    /// <summary>The command that last set <see cref="Accepts"/>, so that its repetition accepts no further incident.</summary>
    public string? AcceptedBy { get; init; }

    /// <summary>The active alert on held rows.</summary>
    public AlertSnapshot? HeldAlert { get; init; }

    /// <summary>The active alert on updates that do not help.</summary>
    public AlertSnapshot? StalledAlert { get; init; }

    public RaceState Race { get; init; } = new();

    public RuleState Rule { get; init; } = new();

    /// <summary>The rows of the dataset when a cycle last trained from scratch because they had multiplied, or to challenge a rule.</summary>
    public long TrainedRows { get; init; }

    /// <summary>The size of the corrections since <see cref="CorrectedAt"/>, in ordinary rows.</summary>
    public double Corrections { get; init; }

    /// <summary>When the corrected labels last became so large that the versions before are no basis for updates.</summary>
    public DateTimeOffset? CorrectedAt { get; init; }

    /// <summary>The versions that cycles trained and have not deleted, oldest first.</summary>
    public IReadOnlyList<CycleVersion> Versions { get; init; } = [];

    /// <summary>The rollbacks of the versions up to this one have been dealt with.</summary>
    public int ReviewedThrough { get; init; }

    public ChampionProgress Progress { get; init; } = new();

    public CalibrationState Calibration { get; init; } = new();

    /// <summary>The flow's runs that have not been deleted, oldest first.</summary>
    public IReadOnlyList<string> Runs { get; init; } = [];

    /// <summary>The failed trainings on a topic's events that have not been deleted, oldest first.</summary>
    public IReadOnlyList<string> FailedRuns { get; init; } = [];

    /// <summary>
    /// No update learns the rows up to this version of the dataset. If many lack an input, it would fit its correction to that gap, and
    /// apply it to complete rows too.
    /// </summary>
    [JsonIgnore]
    public int LearnedFromScratchThrough => Math.Max(SourceCopy, Schema.IncompleteThrough);

    /// <summary>Returns how many new outcomes start a cycle.</summary>
    public int CountNeeded(RetrainingPolicy policy) =>
        policy.MinOutcomes ?? (int)Math.Clamp(Rows / RowsPerOutcome, FewestOutcomes, MostOutcomes);
}
