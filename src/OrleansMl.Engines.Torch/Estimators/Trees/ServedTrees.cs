using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The second fit of default trees, which also learns held-out splits. It repeats the first fit's shape.</summary>
internal sealed class ServedTrees : IDisposable
{
    private readonly SecondFit _kind;
    private readonly TrainingTables _tables;
    private readonly FittedTrees _first;
    private readonly int _rows;

    public ServedTrees(
        TrainingPlan plan,
        TrainingTables tables,
        FittedTrees first,
        ModelFitter trainer
    )
    {
        _kind = plan.SecondFit;
        _tables = tables;
        _first = first;
        var validation = tables.AllValidation ?? tables.Validation;
        var rows = tables.Train.Concat(
            _kind is SecondFit.AllRows ? validation.Concat(AllTest) : validation
        );
        _rows = rows.Rows;
        var longer = TreeSizing.WithRounds(
            plan,
            plan.RoundsByOutput ?? first.Rounds,
            (double)rows.Rows / tables.Train.Rows
        );
        Model = trainer.FitTrees(longer, rows, validation: null);
    }

    public FittedTrees Model { get; }

    public string Note =>
        _kind is SecondFit.AllRows
            ? $"The scores describe a fit on the training split. The served model is a second fit on all {_rows:N0} rows."
            : "The served model is a second fit that also learned the validation rows. It never learned the test rows, and the test scores describe it.";

    private SplitTable AllTest => _tables.AllTest ?? _tables.Test;

    /// <summary>Returns the fit that is scored on a split: the served one only if it has not learned held-out rows of that split.</summary>
    public FittedTrees ScoredOn(string split) =>
        _kind is SecondFit.Validation && split == _tables.Test.Split ? Model : _first;

    /// <summary>Stores the first fit, if the served one has learned the test rows.</summary>
    /// <param name="tuned">The model with its final thresholds.</param>
    public void WriteJudged(ModelFiles files, ModelPlan tuned)
    {
        if (_kind is not SecondFit.AllRows)
            return;

        var test = AllTest.Take([.. _tables.TestPositions.Select(row => row.Index)]);
        var outputs =
            test.Rows == 0 ? [] : ModelFiles.ToServed(tuned, _first.Predict(test, 0, test.Rows));
        var trained = _first.Trained;
        files.WriteJudged(
            new JudgedPredictions([.. _tables.TestPositions.Select(row => row.Position)], outputs)
            {
                HoldsOutSplits = true,
            },
            [trained with { Plan = ThresholdTuning.CopyTo(trained.Plan, tuned) }],
            carried: []
        );
    }

    public void Dispose() => Model.Dispose();
}
