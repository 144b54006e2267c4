using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Retraining.Core.Races;
using static System.FormattableString;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Decides whether a cycle trains, and from which version. Its caller stores <see cref="Review"/>, asks <see cref="FindObstacle"/>, and stores
/// <see cref="Begin"/>. It then updates the champion if it <see cref="Continues"/>, or else a basis that was trained from scratch.
/// <see cref="CandidateRules"/> decides what becomes of the result.
/// </summary>
/// <param name="rows">The latest version of the outcomes' dataset.</param>
/// <param name="open">The open rows, or null.</param>
public sealed class UpdateRules(Cycle cycle, DatasetManifest rows, DatasetManifest? open)
{
    /// <summary>An update holds out a fifth of its rows, and a promotion needs ten to judge by.</summary>
    public const int MinRows = 50;

    // An update gives its rows the last word. So few, compared with the previous update's, would be mostly noise.
    private const double MinBatchFraction = 0.1;

    private const int GrowthFactor = 2;

    /// <summary>Whether a person asked for the cycle.</summary>
    public bool IsRequested { get; init; }

    /// <summary>Whether a canary release is under way.</summary>
    public bool HasCanary { get; init; }

    /// <summary>False while silos of the previous release may run, which would update a constant like any champion.</summary>
    public bool MayReplace { get; init; } = true;

    /// <summary>Whether the champion has learned rows that were erased.</summary>
    public bool HasErasedRows { get; init; }

    public Cycle Cycle => cycle;

    public DatasetManifest Rows => rows;

    /// <summary>The open rows that an update names, or null.</summary>
    public DatasetVersionId? Open => open?.Id;

    /// <summary>The rivals for which the champion is replaced, best first. Without new rows, nothing could judge a replacement.</summary>
    public IReadOnlyList<Defeat> Defeats =>
        MayReplace && Added >= MinRows ? field ??= new Race(cycle).FindDefeats() : [];

    /// <summary>Whether the champion itself is updated.</summary>
    public bool Continues =>
        cycle.Champion.Version.Lineage.Dataset?.Name == cycle.Dataset
        && cycle.LearnedThrough >= cycle.State.LearnedFromScratchThrough
        && !IsOutgrown
        && Flaw is VersionFlaw.None
        && !cycle.ServesFallback
        && Defeats is [];

    /// <summary>Whether the update has too few rows for its promotion to judge it.</summary>
    public bool HasFewRows => Added + OpenRows < MinRows;

    /// <summary>The sentence on a flaw for which the cycle trains from scratch, or null.</summary>
    public string? Note =>
        Flaw switch
        {
            VersionFlaw.ErasedRows => "rows that were erased",
            VersionFlaw.CorrectedLabels => "labels that were corrected",
            VersionFlaw.LeakedInputs => "an input that requests do not have",
            _ => null,
        }
            is { } learned
            ? $"Trained from scratch, because {cycle.Champion.Version.Id} has learned {learned}."
            : null;

    // Updates keep the size, the vocabularies and the columns that were chosen for the rows of the last training from scratch.
    private bool IsOutgrown =>
        cycle.Policy is { CandidateInputs: not null } or { HasRule: true }
        && rows.Rows
            >= GrowthFactor
                * Math.Max(
                    rows.Rows - OutcomeColumns.CountOutcomes(rows),
                    cycle.State.TrainedRows <= rows.Rows ? cycle.State.TrainedRows : 0
                );

    private VersionFlaw Flaw => FindFlaw(cycle.Champion.Version, HasErasedRows);

    // A copy of the first version has learned no outcomes, but those before it were considered.
    private int Considered => cycle.ServesFallback ? cycle.Own!.Dataset : cycle.LearnedThrough;

    private long Added => rows.AddedAfter(Considered).Sum(range => range.Rows);

    // Only mature rows can show that a version is better than a fallback.
    private long OpenRows =>
        cycle is { Champion: { LearnsOpenRows: true, IsImported: false }, ServesFallback: false }
            ? open?.Rows ?? 0
            : 0;

    /// <summary>Returns the state with the progress of the current champion, and with the alerts that are due.</summary>
    public static RetrainingState Review(Cycle cycle, DateTimeOffset now) =>
        StalledUpdates.Review(cycle.State, cycle.Snapshot, cycle.Champion.Version.Id, now) with
        {
            Race = RaceAlerts.Review(cycle, now),
        };

    /// <summary>Returns the state before a training.</summary>
    public static RetrainingState Begin(RetrainingState state) =>
        state with
        {
            Progress = state.Progress with { Attempts = state.Progress.Attempts + 1 },
        };

    /// <summary>Returns the state with a version that the cycle has created.</summary>
    public static RetrainingState Record(RetrainingState state, CycleVersion created) =>
        state with
        {
            Versions = [.. state.Versions.Union([created])],
        };

    /// <summary>Returns the state with a version that was trained from scratch, for updates to start from.</summary>
    public static RetrainingState RecordBasis(RetrainingState state, CycleVersion basis) =>
        Record(state, basis) with
        {
            Progress = state.Progress with { Basis = basis.Version },
        };

    /// <summary>Returns the state after the cycle's last training.</summary>
    public RetrainingState Conclude(RetrainingState state, CycleVersion trained) =>
        Record(state, trained) with
        {
            Progress = state.Progress with { Dataset = trained.Dataset, Open = Open?.Version },
            TrainedRows = IsOutgrown ? rows.Rows : state.TrainedRows,
        };

    /// <summary>Returns why nothing is trained, or null.</summary>
    public string? FindObstacle()
    {
        var champion = cycle.Champion.Version.Id;

        // A replacement is then proposed.
        if (Defeats is [] && cycle.Suspension is { } suspension)
            return $"New rows wait, because {suspension}.";

        if (
            cycle.Champion.IsImported
            && ImportedChampions.FindObstacle(cycle.Champion, rows) is { } tooFew
        )
            return tooFew;

        var tried = Math.Max(Considered, cycle.State.Progress.Dataset);
        var needsRepair =
            Flaw is not VersionFlaw.None
            && rows.Id.Version > tried
            && (Flaw is VersionFlaw.LeakedInputs || OutcomeColumns.CountOutcomes(rows) > 0);

        var hasNewOpenRows =
            OpenRows > 0
            && Defeats is []
            && Open != cycle.Champion.Version.Lineage.OpenRows
            && Open?.Version != cycle.State.Progress.Open;
        if (!needsRepair && !hasNewOpenRows && CountAdded(tried) == 0)
            return $"There were no new rows to learn, so {champion} stays.";

        var previous = rows
            .Shards.GetRuns()
            .Where(run =>
                run.SinceVersion == cycle.LearnedThrough
                && run.SinceVersion > cycle.State.SourceCopy
            )
            .Sum(run => run.Rows);
        if (Flaw is VersionFlaw.None && Defeats is [])
        {
            if (
                Added + OpenRows
                < Math.Min(MinBatchFraction * previous, cycle.State.CountNeeded(cycle.Policy))
            )
                return Invariant(
                    $"The new rows wait for more, because {champion} has just learned {previous:N0} rows."
                );
            if (HasFewRows && !IsRequested)
                return Invariant($"The new rows wait for more, because an update needs {MinRows}.");
        }

        return HasCanary ? "The new rows wait for the end of the canary release." : null;
    }

    /// <summary>Checks whether <see cref="ChampionProgress.Basis"/> can be updated again.</summary>
    /// <param name="hasErasedRows">Whether it has learned rows that were erased.</param>
    public bool CanReuse(ModelVersionSnapshot basis, bool hasErasedRows)
    {
        var added = CountAdded(basis.Lineage.Dataset!.Value.Version);

        // A fallback can serve for years. The updates that challenge it must not grow without bound, and be judged on recent rows.
        return FindFlaw(basis, hasErasedRows) is VersionFlaw.None
            && basis.Lineage.Dataset.Value.Version >= cycle.State.LearnedFromScratchThrough
            && !IsOutgrown
            && added + OpenRows > 0
            && (added <= new Race(cycle).Memory || !(cycle.ServesFallback || Defeats is [_, ..]));
    }

    /// <summary>
    /// Returns the version of the dataset on which a basis is trained, so that an update learns and holds out the last rows. Null if the
    /// training on all rows is the cycle's result.
    /// </summary>
    public int? FindBasisRows() =>
        cycle.Champion.IsImported ? null
        : rows.Parent is { } parent
        && parent >= cycle.State.LearnedFromScratchThrough
        && rows.Shards[^1].SinceVersion == rows.Id.Version
        && !(IsOutgrown && GrowthFactor * CountAdded(parent) > rows.Rows)
        && (
            CountAdded(parent) >= MinRows
            || IsRequested
            || cycle.ServesFallback
            || Defeats is [_, ..]
        )
            ? parent
        : OpenRows > 0 ? rows.Id.Version
        : null;

    private long CountAdded(int after) => rows.AddedAfter(after).Sum(range => range.Rows);

    private VersionFlaw FindFlaw(ModelVersionSnapshot version, bool hasErasedRows) =>
        version.CreatedAt < cycle.State.Leaks?.RemovedAt ? VersionFlaw.LeakedInputs
        : version.Lineage.Dataset?.Name != cycle.Dataset ? VersionFlaw.None
        : hasErasedRows ? VersionFlaw.ErasedRows
        : cycle.State.CorrectedAt > (version.Judged?.AsOf ?? version.CreatedAt)
            ? VersionFlaw.CorrectedLabels
        : VersionFlaw.None;
}
