using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Retraining.Core.Backtests;

/// <summary>The mean or the class frequencies of the mature labels so far, with their weights.</summary>
internal sealed class ReplayConstant(RetrainedTask task)
{
    // No class is impossible.
    private const double PriorRows = 0.5;

    private readonly Dictionary<string, double> _classes = task.Classes.ToDictionary(
        name => name,
        _ => PriorRows
    );
    private double _weight;
    private double _sum;

    /// <summary>Whether it knows no label yet.</summary>
    public bool IsEmpty => _weight == 0;

    public void Add(DatasetBatch rows, IReadOnlyList<DatasetColumn> schema)
    {
        var label = OutcomeColumns.IndexOf(schema, task.Label);
        var weights = rows.Columns.ElementAtOrDefault(
            OutcomeColumns.IndexOf(schema, OutcomeColumns.Weight.Name)
        );
        var classes = Predict();
        for (var row = 0; row < rows.Rows; row++)
        {
            if (RowId.TextOf(schema[label], rows.Columns[label], row) is not { } text)
                continue;

            var weight = weights?.NumberAt(row) is > 0 and var given ? given : 1;
            _weight += weight;
            if (!task.IsClassifier)
                _sum += weight * rows.Columns[label].NumberAt(row);
            else if (classes.MatchClass(text) is var name)
                _classes[name] = _classes.GetValueOrDefault(name, PriorRows) + weight;
        }
    }

    public PredictedValue Predict()
    {
        if (!task.IsClassifier)
            return new() { Number = _sum / _weight };

        var total = _classes.Values.Sum();
        return new()
        {
            Label = _classes.MaxBy(each => each.Value).Key,
            Probabilities = _classes.ToDictionary(each => each.Key, each => each.Value / total),
            Rest = PriorRows / total,
        };
    }
}
