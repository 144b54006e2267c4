using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>Counts and scores the rows of a model's datasets that were predicted in a period.</summary>
/// <param name="label">The column of the rows' label.</param>
public sealed class PeriodOutcomes(DateTimeOffset since, DateTimeOffset until, string label)
{
    private static readonly Contender[] Contenders = Enum.GetValues<Contender>();

    private readonly PairedSums[] _losses = Array.ConvertAll(Contenders, _ => new PairedSums());
    private readonly PairedSums[] _costs = Array.ConvertAll(Contenders, _ => new PairedSums());
    private readonly Dictionary<string, long> _held = new(StringComparer.Ordinal);

    // Predictions have whole milliseconds, so one that follows the period's beginning can seem to precede it.
    private readonly long _from = since.ToUnixTimeMilliseconds() * 1_000;
    private readonly long _before = until.ToUnixTimeMilliseconds() * 1_000;

    /// <summary>How many of the added rows belong to the period.</summary>
    public long Rows { get; private set; }

    /// <summary>Returns the columns of a dataset that a report needs.</summary>
    public IReadOnlyList<DatasetColumn> SelectColumns(DatasetManifest dataset)
    {
        List<string> names = [OutcomeColumns.Time.Name, OutcomeColumns.Scores.Name];
        if (dataset.Schema.Any(column => column.Name == OutcomeColumns.Cause.Name))
            names.AddRange(OutcomeColumns.Cause.Name, label);
        return [.. dataset.Schema.IntersectBy(names, column => column.Name)];
    }

    public void Add(DatasetBatch batch, IReadOnlyList<DatasetColumn> schema)
    {
        var times = Find(OutcomeColumns.Time)!;
        var scores = Find(OutcomeColumns.Scores)?.Vectors;
        var causes = Find(OutcomeColumns.Cause)?.Texts;
        var labels = OutcomeColumns.IndexOf(schema, label);
        for (var row = 0; row < batch.Rows; row++)
        {
            if (
                times.Missing?[row] is true
                || times.Integers![row] < _from
                || times.Integers[row] >= _before
            )
                continue;

            Rows++;
            var cause = causes?[row];
            if (cause is not null)
                _held[cause] = _held.GetValueOrDefault(cause) + 1;

            // Broken inputs and undone versions did their harm, but a doubtful or earlier label says nothing about this model.
            if (
                scores is not null
                && (cause is null || (!HoldReason.ConcernsLabel(cause) && HasLabel(row)))
            )
                Add(RowScores.At(scores, row));
        }

        bool HasLabel(int row) =>
            labels >= 0 && RowId.TextOf(schema[labels], batch.Columns[labels], row) is not null;

        ColumnBatch? Find(DatasetColumn column) =>
            batch.Columns.ElementAtOrDefault(OutcomeColumns.IndexOf(schema, column.Name));
    }

    /// <summary>Returns a report with these rows, in addition to its waiting outcomes.</summary>
    public RetrainingReport ApplyTo(RetrainingReport report, RaceLoss loss)
    {
        var losses = _losses[(int)Contender.Served].ToTally();
        var costs = _costs[(int)Contender.Served].ToTally();
        return report with
        {
            Outcomes = Rows + report.WaitingOutcomes,
            HeldRows = _held.OrderByDescending(each => each.Value).ToDictionary(),
            Scored = losses?.Rows ?? 0,
            Loss = losses is null ? null : loss.Pool(losses.Served / losses.Weight),
            Cost = costs?.Served / costs?.Weight,
            Rule = Compare(Contender.Rule, loss),
            FirstVersion = Compare(Contender.FirstVersion, loss),
            Constant = Compare(Contender.Constant, loss),
        };
    }

    private void Add(RowScores row)
    {
        if (row.Weight == 0)
            return;

        foreach (var each in Contenders)
        {
            _losses[(int)each].Add(row.LossOf(Contender.Served), row.LossOf(each), row.Weight);
            _costs[(int)each].Add(row.CostOf(Contender.Served), row.CostOf(each), row.Weight);
        }
    }

    private BaselineScore? Compare(Contender baseline, RaceLoss loss)
    {
        if (_losses[(int)baseline].ToTally() is not { } losses)
            return null;

        var costs = _costs[(int)baseline].ToTally();
        return new()
        {
            Rows = losses.Rows,
            Loss = loss.Pool(losses.Rival / losses.Weight),
            ServedLoss = loss.Pool(losses.Served / losses.Weight),
            Cost = costs?.Rival / costs?.Weight,
            ServedCost = costs?.Served / costs?.Weight,
            IsDifferenceClear = costs is null
                ? losses.IsLost(loss) || Swap(losses).IsLost(loss)
                : costs.IsCostlier() || Swap(costs).IsCostlier(),
        };

        static RaceTally Swap(RaceTally tally) =>
            tally with
            {
                Served = tally.Rival,
                Rival = tally.Served,
            };
    }
}
