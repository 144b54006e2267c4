using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Shards;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Inputs;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Outcomes;
using OrleansMl.Retraining.Core.Delays;
using OrleansMl.Retraining.Core.Screens;

namespace OrleansMl.Retraining.Core.Decisions;

/// <summary>
/// Decides what a cycle does with new outcomes. Its caller reads the rows of <see cref="FindHistory"/>, calls <see cref="Screen"/>, appends
/// the sound rows, holds the others back, and ends with <see cref="Conclude"/>.
/// </summary>
public sealed class OutcomeCollection
{
    /// <summary>The most outcomes to <see cref="Screen"/> at once, which bounds the memory of a cycle that follows a long pause.</summary>
    public const int RowsAtOnce = 50_000;

    /// <summary>The most predictions for <see cref="SelectYoung"/>. A fifth is not learned, and the rest must stay below the limit that cuts off the oldest.</summary>
    public const int MaxYoungRows = OpenRows.MaxPredictions * 6 / 5;

    // The reference is the end of the first training's rows and the newest outcomes, so that its cost does not grow with the cycles.
    private const int FirstRows = 8_192;
    private const int RecentRows = 4_096;
    private const int RecentRuns = 24;

    // A change lasts once it covers this many cycles' outcomes, and at least so many rows.
    private const int LastingCycles = 3;
    private const int MinLastingRows = 512;

    // Fewer rows do not show the range of the labels.
    private const int MinRangeRows = 200;

    private const int YoungBlockRows = 128;
    private const int MaxYoungBlocks = 32;

    private readonly RetrainedTask _champion;
    private readonly RetrainingPolicy _policy;
    private readonly RetrainingState _state;
    private readonly DatasetManifest _dataset;
    private readonly SamplePlan? _plan;

    /// <param name="dataset">The rows so far.</param>
    public OutcomeCollection(
        RetrainedTask champion,
        RetrainingPolicy policy,
        RetrainingState state,
        DatasetManifest dataset
    )
    {
        _champion = champion;
        _policy = policy;
        _state = state;
        _dataset = dataset;
        _plan =
            champion.IsRule || dataset.Rows == 0
                ? null
                : ProfileBuilder.Build(champion.Version, dataset, new WatchPolicy()).Sampling;
        CheckedColumns = [.. _plan?.Inputs.Select(input => input.Column) ?? []];
    }

    /// <summary>The columns that the history must have.</summary>
    public IReadOnlyList<DatasetColumn> CheckedColumns { get; }

    /// <summary>Returns the state at the end of a cycle's collecting.</summary>
    /// <param name="rows">The rows of the dataset.</param>
    public static RetrainingState Conclude(
        RetrainingState state,
        RetrainingPolicy policy,
        CollectedRows total,
        long rows,
        DateTimeOffset now
    ) =>
        CorrectedLabels.Conclude(
            state with
            {
                Cycles = state.Cycles + 1,
                Rows = rows,

                // An incident is over once a cycle has found only sound rows.
                HeldAlert = total is { Added: > 0, Held: 0 } ? null : state.HeldAlert,
            },
            policy,
            now
        );

    /// <summary>Returns the earlier rows with which new ones are compared, oldest first. Against rows that lack an input, its values would look broken.</summary>
    public IEnumerable<ShardRange> FindHistory() =>
        _plan is null
            ? []
            : TakeLast(
                    _dataset,
                    run => run.SinceVersion <= _state.SourceCopy,
                    FirstRows,
                    _state.Schema.CompleteRows ?? long.MaxValue
                )
                .Concat(
                    TakeLast(
                        _dataset,
                        run => run.SinceVersion > _state.LearnedFromScratchThrough,
                        RecentRows
                    )
                );

    /// <summary>Turns mature outcomes into rows, and finds those that belong to an incident.</summary>
    /// <param name="outcomes">At least one, in the order of their predictions.</param>
    /// <param name="history">The rows of <see cref="FindHistory"/>.</param>
    public ScreenedOutcomes Screen(
        IReadOnlyList<OutcomeRow> outcomes,
        IReadOnlyList<DatasetBatch> history,
        DateTimeOffset now
    )
    {
        var (schema, batch) = OutcomeBatches.Of(outcomes, _dataset, _champion);
        var (reasons, memory) = Check(outcomes, history, schema, batch);
        var sound = Thin([
            .. outcomes.Where(
                (each, row) =>
                    reasons[row] is null && IsFair(each) && IsByRule(each) == _champion.IsRule
            ),
        ]);
        var calibration = _state.Calibration.Add(
            _policy,
            [.. sound.Select(row => (row.Prediction, row.Truth!.Value))],
            now
        );
        return new(schema, batch, reasons, memory, calibration)
        {
            HeldTimes =
            [
                .. outcomes
                    .Where((_, row) => reasons[row] is not null)
                    .Select(row => row.Prediction.At),
            ],
        };
    }

    /// <summary>Turns young predictions into rows, with the labels that have arrived and those that silence implies.</summary>
    /// <param name="young">Oldest first. An open one has no truth.</param>
    /// <param name="history">The rows of <see cref="FindHistory"/>.</param>
    /// <returns>Null if there is nothing to learn.</returns>
    public YoungRows? SelectYoung(
        IReadOnlyList<OutcomeRow> young,
        IReadOnlyList<DatasetBatch> history
    )
    {
        // Young labels are a selection, which the checks of blocks would misread. While the newest mature rows are held, they are not trusted.
        if (
            young.Count == 0
            || _champion.IsRule
            || _champion.IsImported
            || _state.Delays is not { } delays
            || _state is { HeldAlert: not null, Screen.SuspectRows: > 0 }
        )
            return null;

        var chosen = OpenRows.Choose(
            delays,
            _champion,
            _dataset,
            DropBrokenInputs(young, history).FindAll(row => IsFair(row) && !IsByRule(row))
        );

        // Without any outcome, the model would only learn its own predictions.
        if (chosen.All(row => row.IsImplied))
            return null;

        List<OutcomeRow> rows = [.. chosen.Select(each => each.Row with { Weight = each.Weight })];
        var (schema, batch) = OutcomeBatches.Of(rows, _dataset, _champion);
        return new(schema, batch, rows.Aggregate(0L, (sum, row) => unchecked(sum + Digest(row))));
    }

    // The open rows of a table are only the slow ones of their time, and a version with a leaked input has predicted nonsense.
    private bool IsFair(OutcomeRow row) =>
        row.Prediction.Reference is not LoggedPrediction.OfOpenRow
        && !row.IsEarlier
        && !(row.Prediction.At < _state.Leaks?.RemovedAt);

    private bool IsByRule(OutcomeRow row) => _state.Rule.Versions.Contains(row.Prediction.Version);

    // Faults are found by the losses of a model. A rule's or an earlier class's say nothing, so only their rows' labels are checked.
    private (HoldReason?[] Reasons, ScreenMemory Memory) Check(
        IReadOnlyList<OutcomeRow> outcomes,
        IReadOnlyList<DatasetBatch> history,
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch batch
    )
    {
        var isModeled = outcomes
            .Select(row => !_champion.IsRule && !IsByRule(row) && !row.IsEarlier)
            .ToArray();
        int[] modeled = [.. Enumerable.Range(0, outcomes.Count).Where(row => isModeled[row])];
        var reasons =
            modeled.Length < outcomes.Count
            && (_champion.IsBinary || (!_champion.IsClassifier && _dataset.Rows >= MinRangeRows))
                ? new LabelScreen(_champion, outcomes, _dataset).CheckValues()
                : new HoldReason?[outcomes.Count];
        if (modeled.Length == 0)
            return (reasons, _state.Screen);

        var (found, memory) = new OutcomeScreen(
            _champion,
            Array.ConvertAll(modeled, row => outcomes[row]),
            _dataset,
            CreateInputScreen(
                history,
                schema,
                BatchRows.Where(batch, schema, row => isModeled[row])
            ),
            Math.Max(MinLastingRows, LastingCycles * _state.CountNeeded(_policy))
        ).Check(_state.Screen);
        foreach (var (row, reason) in modeled.Zip(found))
            reasons[row] =
                reason?.Cause is HoldReason.UnknownLabels && IsExpected(outcomes[row])
                    ? null
                    : reason;
        return (reasons, memory);
    }

    // A model of few rows lacks the rare classes, which no single cycle would bring often enough.
    private bool IsExpected(OutcomeRow row) =>
        !_champion.IsBinary
        && _champion.SpellLabel(row) is { } label
        && (
            _policy.Classes?.Contains(label) is true
            || _state.Race.Rule.Known.Counts.Any(each =>
                each.Key == label || each.Value.ContainsKey(label)
            )
        );

    private static long Digest(OutcomeRow row) =>
        unchecked(
            (long)
                KeyHash.Of(
                    FormattableString.Invariant(
                        $"{row.Identity}/{row.Truth?.Label}/{row.Truth?.Number:G3}/{row.Weight:F2}"
                    )
                )
        );

    /// <summary>Returns rows that are a fair sample without their weights, by keeping each in proportion to its weight.</summary>
    private static IEnumerable<OutcomeRow> Thin(List<OutcomeRow> rows)
    {
        var largest = rows.Select(row => row.Weight).DefaultIfEmpty(1).Max();
        var owed = new Dictionary<double, double>();
        foreach (var row in rows)
        {
            var sum = owed.GetValueOrDefault(row.Weight, 0.5) + (row.Weight / largest);
            owed[row.Weight] = sum % 1;
            if (sum >= 1)
                yield return row;
        }
    }

    /// <summary>Leaves out the certain faults. The others need a loss, and are judged once their rows are mature.</summary>
    private List<OutcomeRow> DropBrokenInputs(
        IReadOnlyList<OutcomeRow> young,
        IReadOnlyList<DatasetBatch> history
    )
    {
        var (schema, batch) = OutcomeBatches.Of(young, _dataset, _champion);
        if (CreateInputScreen(history, schema, batch) is not { } inputs)
            return [.. young];

        var isBroken = new bool[young.Count];
        foreach (var (row, reason) in inputs.CheckRows())
            isBroken[row] |= !IsAccepted(reason);

        var blocks = Math.Clamp(young.Count / YoungBlockRows, 1, MaxYoungBlocks);
        for (var block = 0; block < blocks; block++)
        {
            var start = young.Count * block / blocks;
            var end = young.Count * (block + 1) / blocks;
            var fault = inputs
                .Check([.. Enumerable.Range(start, end - start).Where(row => !isBroken[row])])
                .FirstOrDefault(reason => reason.IsCertain && !IsAccepted(reason));
            inputs.Conclude(isHeld: fault is not null);
            if (fault is not null)
                Array.Fill(isBroken, true, start, end - start);
        }

        return [.. young.Where((_, row) => !isBroken[row])];

        bool IsAccepted(HoldReason reason) => reason.Subjects.Any(_state.Screen.Accepted.Contains);
    }

    private InputScreen? CreateInputScreen(
        IReadOnlyList<DatasetBatch> history,
        IReadOnlyList<DatasetColumn> schema,
        DatasetBatch batch
    )
    {
        var columns = CheckedColumns.Select(column =>
            batch.Columns[OutcomeColumns.IndexOf(schema, column.Name)]
        );
        return _plan is null ? null : new(_plan, history, batch with { Columns = [.. columns] });
    }

    private static Stack<ShardRange> TakeLast(
        DatasetManifest dataset,
        Func<RowRun, bool> includes,
        long maxRows,
        long end = long.MaxValue
    )
    {
        var left = Math.Min(
            maxRows,
            dataset.Shards.GetRuns().Where(includes).TakeLast(RecentRuns).Sum(run => run.Rows)
        );
        Stack<ShardRange> taken = [];
        foreach (
            var range in dataset
                .Shards.GetRanges(includes)
                .Where(each => each.Position < end)
                .Select(each => each with { Rows = Math.Min(each.Rows, end - each.Position) })
                .Reverse()
                .TakeWhile(_ => left > 0)
        )
        {
            var skipped = Math.Max(0, range.Rows - left);
            taken.Push(
                range with
                {
                    Skip = range.Skip + skipped,
                    Rows = range.Rows - skipped,
                    Position = range.Position + skipped,
                }
            );
            left -= range.Rows;
        }

        return taken;
    }
}
