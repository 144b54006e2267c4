using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;

namespace OrleansMl.Engines.Torch.Tasks.Anomalies;

/// <summary>Cross-validates an isolation forest. Like the final forest, each fold's also grows on the rows without a label.</summary>
internal sealed class AnomalyFolds
{
    private const float Unlabeled = 2;

    private readonly string _output;
    private readonly SplitTable _rows;
    private readonly FoldPlan _folds;
    private readonly List<HeldOutRow> _heldOut = [];
    private readonly List<IReadOnlyDictionary<string, double>> _scores = [];

    /// <param name="rows">All rows, with the times and groups of the folds.</param>
    /// <param name="hasLabel">Whether a row of those has a label.</param>
    /// <param name="labels">The labels of the rows that have one, in their order.</param>
    public AnomalyFolds(
        TrainingPlan plan,
        SplitTable rows,
        Func<int, bool> hasLabel,
        TargetColumn labels
    )
    {
        // The folds are stratified by this column, which spreads the few anomalies evenly.
        var strata = new RowStore<float>(rows.Rows, 1);
        var next = 0;
        for (var row = 0; row < rows.Rows; row++)
            strata[row][0] = hasLabel(row) ? labels.Read(next++) : Unlabeled;

        _output = plan.Model.Heads[0].Name;
        _rows = rows with { Targets = [new TargetColumn.Binary(strata)] };
        _folds = FoldPlan.Of(plan.CrossValidation!, _rows, plan.Model, plan.Trainer.Seed);
    }

    /// <summary>The metrics of each fold so far.</summary>
    public IReadOnlyList<IReadOnlyDictionary<string, double>> Scores => _scores;

    public IReadOnlyList<string> Notes =>
        [
            .. _folds.Notes,
            "The cross-validation metrics are computed from all folds' scores together, because a fold may have few anomalies.",
        ];

    /// <summary>Scores the next fold.</summary>
    /// <param name="fit">Grows a forest, and returns its threshold.</param>
    /// <param name="score">Scores rows with that forest.</param>
    public void ScoreNext(Func<SplitTable, float> fit, Func<SplitTable, float[]> score)
    {
        var threshold = fit(_rows.Take(_folds.Training(_scores.Count)));
        var table = _rows.Take(_folds.HeldOut(_scores.Count));
        var rows = score(table)
            .Select(
                (value, row) => new HeldOutRow(value, value > threshold, table.Targets[0].Read(row))
            )
            .ToList();
        _heldOut.AddRange(rows);
        _scores.Add(Evaluate(rows).Metrics);
    }

    public Evaluation ToEvaluation() =>
        Evaluate(_heldOut) with
        {
            Spread = OutOfFoldPredictions.SpreadOf(_scores),
        };

    private Evaluation Evaluate(List<HeldOutRow> rows) =>
        AnomalyPlan.Evaluate(
            OutOfFoldPredictions.Split,
            _output,
            rows.Where(row => row.Label != Unlabeled)
                .Select(row => (row.Score, row.IsFlagged, row.Label)),
            rows.Count,
            rows.Average(row => row.IsFlagged ? 1 : 0)
        );

    private sealed record HeldOutRow(float Score, bool IsFlagged, float Label);
}
