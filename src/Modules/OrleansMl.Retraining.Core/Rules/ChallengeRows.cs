using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Identity;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Updates.Values;

namespace OrleansMl.Retraining.Core.Rules;

/// <summary>Gathers a version's predictions of dataset rows that it has not learned, with the rule's predictions and the labels.</summary>
/// <param name="task">The version.</param>
/// <param name="schema">The columns of the batches.</param>
public sealed class ChallengeRows(RetrainedTask task, IReadOnlyList<DatasetColumn> schema)
{
    private const int MaxRows = 10_000;

    private readonly List<(string? Rule, GroundTruth Truth, double Weight)> _all = [];
    private readonly List<(PredictedValue Model, int Row)> _predicted = [];

    /// <summary>Whether further rows would only cost time.</summary>
    public bool IsComplete => _predicted.Count >= MaxRows;

    /// <summary>Adds a batch, from all of whose rows the rule gets its rates, and the predictions for some of them.</summary>
    public void Add(DatasetBatch batch, IEnumerable<(int Row, PredictedValue Value)> predictions)
    {
        var rules = Read(batch, RetrainingPolicy.RuleColumn);
        var labels = Read(batch, task.Label);
        var own = Read(batch, task.Config.Outputs[0].SampleWeight);
        var weights = Read(batch, OutcomeColumns.Weight.Name);
        var first = _all.Count;
        _predicted.AddRange(predictions.Select(each => (each.Value, first + each.Row)));
        for (var row = 0; row < batch.Rows; row++)
            _all.Add(
                (
                    labels[row] is null ? null : rules[row],
                    new(labels[row], null),
                    ToWeight(own[row]) * ToWeight(weights[row])
                )
            );
    }

    /// <summary>Returns a comparison with these rows added.</summary>
    /// <param name="known">The rule's rates on earlier rows.</param>
    /// <param name="discount">The factor by which each row lowers the weight of all earlier ones.</param>
    public RuleComparison AddTo(RuleComparison earlier, KnownRule known, double discount = 1)
    {
        // Rates that include the scored rows favor the rule slightly, whereas rates from few rows would favor the model.
        var classes = task.IsClassifier ? task.Classes : null;
        var rule = known.Score(_all, classes).Next;
        var predictions = new Dictionary<string, PredictedValue?>(StringComparer.Ordinal);
        return earlier.Add(
            task,
            [
                .. from each in _predicted
                let row = _all[each.Row]
                where row.Rule is not null
                let predicted = predictions.GetValueOrDefault(row.Rule!)
                    ?? (predictions[row.Rule!] = rule.Predict(row.Rule, classes))
                where predicted is not null
                select (each.Model, predicted, row.Truth, row.Weight),
            ],
            discount
        );
    }

    private static double ToWeight(string? cell) =>
        ValueText.ToNumber(cell ?? "") is >= 0 and < double.PositiveInfinity and var weight
            ? weight
            : 1;

    private string?[] Read(DatasetBatch batch, string? column)
    {
        var place = column is null ? -1 : OutcomeColumns.IndexOf(schema, column);
        var cells = new string?[batch.Rows];
        for (var row = 0; place >= 0 && row < cells.Length; row++)
            cells[row] = RowId.TextOf(schema[place], batch.Columns[place], row);
        return cells;
    }
}
