using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Storage.Serving.Predictions;

/// <summary>Applies outcomes to stored predictions, with the results that they would have one after the other.</summary>
/// <param name="mayPack">Whether the statistics may have <see cref="PackedScores"/>.</param>
internal sealed class OutcomeJoin(PredictionSession session, JoinContext context, bool mayPack)
{
    private readonly HashSet<PredictionRecord> _changed = [];

    public async Task<JoinStatus[]> JoinAsync(IReadOnlyList<GroundTruthOutcome> outcomes)
    {
        (UInt128 Hash, string? Text)[] keys =
        [
            .. outcomes.Select(outcome =>
                (outcome.Key is { } key ? PredictionTerms.HashKey(key) : 0, outcome.Key)
            ),
        ];
        var histories = await session.FindByKeysAsync(
            Array.FindAll(keys, key => key.Text is not null),
            KeyCases.RecentBlocks
        );
        var rows = histories.SelectMany(history => history).ToDictionary(row => row.Identity);
        foreach (
            var (identity, row) in await session.FindAsync(
                outcomes
                    .Select(outcome => (outcome.Id, outcome.Row))
                    .Where(identity => !rows.ContainsKey(identity))
            )
        )
            rows[identity] = row;

        var statuses = new JoinStatus[outcomes.Count];
        foreach (var (index, outcome) in outcomes.Index())
        {
            statuses[index] =
                !rows.TryGetValue((outcome.Id, outcome.Row), out var row) ? JoinStatus.Unknown
                : outcome.IsMismatched ? WithholdDefault(row)
                : outcome.Key is null ? Apply(row, outcome)
                : ApplyByKey(row, outcome, histories[keys[index].Hash]);
        }

        await SaveAsync();
        return statuses;
    }

    /// <summary>Gives a row the default outcome. Returns false if that does not fit its prediction.</summary>
    public bool ApplyDefault(PredictionRecord row, GroundTruth truth)
    {
        var outcome = new GroundTruthOutcome(
            row.Request.Id,
            row.Row,
            row.Request.Version,
            row.Prediction.At,
            truth.Label,
            truth.Number
        );
        if (Apply(row, outcome) is not JoinStatus.Joined)
            return false;

        row.State = row.State with { IsDefault = true };
        return true;
    }

    /// <summary>Writes the changed rows, and counts their outcomes.</summary>
    public async Task SaveAsync()
    {
        var changes = await new OutcomeCounts(session, context).ListAsync(_changed);
        session.DeferChanges();
        await QualitySumsRow.ApplyAsync(session.Sql.RunAsync, context.Model, changes, mayPack);
        await session.Sql.RunAsync();
    }

    /// <summary>
    /// Makes a row unobservable until a report of its own label arrives. Its case was reported, so its silence does not stand for the
    /// default outcome.
    /// </summary>
    private JoinStatus WithholdDefault(PredictionRecord row)
    {
        if (
            row.State
            is { Outcome: RowOutcome.Open, IsUncollected: true }
                or { Outcome: RowOutcome.Joined, IsDefault: true }
        )
        {
            Apply(
                row,
                new(row.Request.Id, row.Row, row.Request.Version, row.Prediction.At, null, null)
            );
            row.State = row.State with { IsDefault = true };
        }

        return JoinStatus.Mismatched;
    }

    private JoinStatus ApplyByKey(
        PredictionRecord row,
        GroundTruthOutcome outcome,
        IEnumerable<PredictionRecord> history
    )
    {
        // The key was looked up without the lock. Meanwhile, an earlier attempt of this report may have labeled an earlier case.
        List<PredictionRecord> rows =
        [
            .. history.Where(other =>
                other.Order.CompareTo(row.Order) < 0
                && context.LabelOf(other.Request.Version) == context.LabelOf(row.Request.Version)
            ),
            row,
        ];
        if (!outcome.IsCorrection && rows.Count > 1 && !row.State.HasReport)
        {
            var (match, _) = KeyCases.Match(
                rows,
                new(
                    outcome.Key!,
                    outcome.ReportId,
                    outcome.Label,
                    outcome.Actual,
                    IsCorrection: false
                )
            );
            if (match != row && match.State.HasReport)
                return JoinStatus.Repeated;
        }

        var status = Apply(row, outcome);
        if (outcome.ReportId is { } id && row.State.HasReport)
            KeyCases.Remember(rows, row, id);
        return status;
    }

    private JoinStatus Apply(PredictionRecord row, GroundTruthOutcome outcome)
    {
        var before = row.State;
        var isFirst = !before.HasReport;
        if (!isFirst && !(outcome.IsCorrection && Replaces(outcome, before)))
            return JoinStatus.Repeated;
        if (!outcome.IsUnobservable && !Fits(row, outcome))
            return isFirst ? JoinStatus.Unknown : JoinStatus.Repeated;

        // A correction stays in the window that counted the outcome, and keeps the first arrival, even an unknown one.
        var isCounted = before.Outcome is RowOutcome.Joined;
        row.State = before with
        {
            Stage = before.Stage is RowStage.Untracked ? RowStage.Untracked : RowStage.Pending,
            Outcome = outcome.IsUnobservable ? RowOutcome.Unobservable : RowOutcome.Joined,
            Label = outcome.Label,
            Actual = outcome.Actual,
            Query = outcome.Query,
            KnownAt =
                isCounted && !isFirst
                    ? before.KnownAt
                    : before.KnownAt ?? outcome.KnownAt?.ToUnixTimeMilliseconds(),
            Window = outcome.IsUnobservable ? null : before.Window ?? context.Window,
            IsInPredictionWindow =
                !outcome.IsUnobservable && (!isCounted || before.IsInPredictionWindow),
            IsDefault = false,
            IsByKey = isFirst ? outcome.Key is not null : before.IsByKey,
        };
        _changed.Add(row);
        if (!isFirst)
            return JoinStatus.Corrected;

        var lacksInputs = context.ExpectsInputs && before.Stage is RowStage.Untracked;
        return lacksInputs && !outcome.IsUnobservable
            ? JoinStatus.WithoutInputs
            : JoinStatus.Joined;
    }

    // An outcome that counts in no window, as that of a repeated forecast, cannot be taken out of one.
    private static bool Replaces(GroundTruthOutcome outcome, RowState state) =>
        outcome.IsUnobservable || state.Outcome is RowOutcome.Unobservable
            ? outcome.IsUnobservable != (state.Outcome is RowOutcome.Unobservable)
            : state.Window is not null
                && (state.Label, state.Actual, state.Query)
                    != (outcome.Label, outcome.Actual, outcome.Query);

    private bool Fits(PredictionRecord row, GroundTruthOutcome outcome) =>
        context
            .Evaluators.GetValueOrDefault(row.Request.Version)
            ?.Score(row.Value, new(outcome.Label, outcome.Actual))
            is not null;
}
