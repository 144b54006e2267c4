using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;
using RowScore = OrleansMl.Retraining.Core.Backtests.ReplayScorer.RowScore;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>Records a replay's predictions and decisions, and sums them up by period.</summary>
/// <param name="labels">The label against which each of the table's rows is scored, or null.</param>
internal sealed class ReplayReport(
    ReplayTable table,
    ReplayClock clock,
    ReplayScorer scorer,
    GroundTruth?[] labels,
    bool hasRetrained
)
{
    private const int MaxEvents = 1_000;

    private readonly Line?[] _lines = new Line?[table.Times.Length];
    private readonly string?[] _causes = new string?[table.Times.Length];
    private readonly List<BacktestEvent> _events = [];

    /// <summary>Records the predictions of a row.</summary>
    /// <param name="calibration">The served one, or null.</param>
    public void Add(
        int row,
        RetrainedTask champion,
        Calibration? calibration,
        PredictedValue served,
        PredictedValue constant,
        PredictedValue first,
        PredictedValue retrained,
        PredictedValue? rule
    )
    {
        var truth = labels[row];
        var label = truth is { } known ? scorer.ToNumber(served, known) : double.NaN;
        var interval = served.Number is { } number ? calibration?.IntervalOf(number) : null;
        _lines[row] = new(
            champion.Version.Id.Version,
            champion.IsRule,
            label,
            interval is var (lower, upper) ? lower <= label && label <= upper : null,
            scorer.Score(
                ProbabilityScaling.Apply(served, champion.IsRule ? null : calibration),
                truth
            ),
            scorer.Score(constant, truth),
            scorer.Score(first, truth),
            scorer.Score(retrained, truth),
            rule is null ? null : scorer.Score(rule, truth)
        );
    }

    public void Add(DateTimeOffset at, BacktestEventKind kind, int? version, string reason) =>
        _events.Add(
            new()
            {
                At = at,
                Kind = kind,
                Version = version,
                Reason = reason,
            }
        );

    /// <summary>Records rows of the table as held, with one event per cause.</summary>
    public void Hold(DateTimeOffset at, IEnumerable<(int Row, HoldReason Reason)> rows)
    {
        foreach (var same in rows.GroupBy(each => each.Reason.Cause))
        {
            foreach (var (row, _) in same)
                _causes[row] = same.Key;
            _events.Add(
                new()
                {
                    At = at,
                    Kind = BacktestEventKind.Held,
                    Rows = same.Count(),
                    Cause = same.Key,
                    Reason = same.First().Reason.Message,
                }
            );
        }
    }

    public BacktestResult Conclude(long trainingRows, int cycles, IEnumerable<string> notes)
    {
        var rows = Enumerable.Range(clock.FirstRow, _lines.Length - clock.FirstRow).ToList();
        var rejected = rows.RemoveAll(row => _lines[row] is null);
        var events = _events
            .Index()
            .OrderBy(each =>
                each.Item.Kind is not (BacktestEventKind.Promoted or BacktestEventKind.Rejected)
            )
            .TakeLast(MaxEvents);
        return new()
        {
            Metric = scorer.Metric,
            TrainingRows = trainingRows,
            Cycles = cycles,
            PeriodSeconds = clock.Period.TotalSeconds,
            Total = Summarize(rows, clock.Start, clock.StartOf(clock.Periods)),
            Periods =
            [
                .. rows.GroupBy(row => clock.PeriodOf(table.Times[row]))
                    .Select(period =>
                        Summarize(
                            [.. period],
                            clock.StartOf(period.Key),
                            clock.StartOf(period.Key + 1)
                        )
                    ),
            ],
            Events = [.. events.OrderBy(each => each.Index).Select(each => each.Item)],
            Notes =
                rejected == 0
                    ? [.. notes]
                    :
                    [
                        .. notes,
                        $"The figures omit {Plurals.Count(rejected, "row")} with an input that the model rejects.",
                    ],
        };
    }

    /// <summary>Writes <see cref="BacktestResult.RowsFile"/>. Its rows count from 1, in the dataset's order.</summary>
    public void Write(TextWriter file)
    {
        file.Write(
            $"row,predicted_at,known_at,label,version,served,constant,never_updated,retrained,held_cause{(table.HasRule ? ",rule" : "")}\n"
        );
        var text = new StringBuilder();
        foreach (var (row, line) in _lines.Index().Where(each => each.Item is not null))
        {
            CsvText.AppendLine(
                text.Clear(),
                [
                    Format(table.Positions[row] + 1),
                    ReplayClock.Format(table.Times[row]),
                    table.KnownAt[row] is { } known ? ReplayClock.Format(known) : null,
                    labels[row]?.AsText(),
                    Format(line!.Version),
                    Format(line.Served.Prediction),
                    Format(line.Constant.Prediction),
                    Format(line.First.Prediction),
                    hasRetrained ? Format(line.Retrained.Prediction) : null,
                    _causes[row],
                    .. line.Rule is { } rule ? new[] { Format(rule.Prediction) } : [],
                ]
            );
            file.Write(text);
        }

        static string? Format(double number) =>
            double.IsFinite(number) ? number.ToString("G9", CultureInfo.InvariantCulture) : null;
    }

    private BacktestPeriod Summarize(List<int> rows, DateTimeOffset start, DateTimeOffset end)
    {
        var scored = rows.Select(row => _lines[row]!)
            .Where(line =>
                double.IsFinite(
                    line.Served.Loss + line.Constant.Loss + line.First.Loss + line.Retrained.Loss
                )
            )
            .ToList();
        var kinds = _events
            .Where(each => each.At >= start && each.At < end)
            .Select(each => each.Kind)
            .ToList();
        var period = new BacktestPeriod
        {
            Start = start,
            End = end,
            Rows = rows.Count,
            Scored = scored.Count,
            HeldRows = rows.Count(row => _causes[row] is not null),
            RuleRows = rows.Count(row => _lines[row]!.IsByRule),
            Version = rows is [.., var last] ? _lines[last]!.Version : 1,
            Promotions = kinds.Count(kind =>
                kind is BacktestEventKind.Promoted or BacktestEventKind.Replaced
            ),
            Rollbacks = kinds.Count(kind => kind is BacktestEventKind.RolledBack),
        };
        return scored.Count == 0
            ? period
            : period with
            {
                Loss = Compare(way => scorer.Pool(scored.Average(line => way(line).Loss))),
                Cost = scorer.Costs.AreSet
                    ? Compare(way => scored.Average(line => way(line).Cost))
                    : null,
                MeanLabel = scorer.HasMeans ? scored.Average(line => line.Label) : null,
                MeanPrediction = scorer.HasMeans
                    ? scored.Average(line => line.Served.Prediction)
                    : null,
                Coverage = scored.Average(line =>
                    line.IsCovered is { } isCovered ? Convert.ToDouble(isCovered) : (double?)null
                ),
            };
    }

    private BacktestScores Compare(Func<Func<Line, RowScore>, double> measure) =>
        new()
        {
            Served = measure(line => line.Served),
            Constant = measure(line => line.Constant),
            Rule = table.HasRule ? measure(line => line.Rule!.Value) : null,
            NeverUpdated = measure(line => line.First),
            Retrained = hasRetrained ? measure(line => line.Retrained) : null,
        };

    private sealed record Line(
        int Version,
        bool IsByRule,
        double Label,
        bool? IsCovered,
        RowScore Served,
        RowScore Constant,
        RowScore First,
        RowScore Retrained,
        RowScore? Rule
    );
}
