using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Outcomes.Races;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Retraining.Core.Races;

namespace OrleansMl.Retraining.Core.Reporting;

/// <summary>Computes the <see cref="RowScores"/> of outcomes, with the loss and the baselines of the <see cref="Race"/>.</summary>
public static class OutcomeScores
{
    /// <summary>Returns outcomes with their scores.</summary>
    /// <param name="outcomes">At least one, each with a label, in the order of their predictions.</param>
    /// <param name="rows">The dataset so far.</param>
    /// <param name="ofFirst">The first version's predictions, by the positions of the outcomes.</param>
    public static IReadOnlyList<OutcomeRow> Add(
        Cycle cycle,
        IReadOnlyList<OutcomeRow> outcomes,
        DatasetManifest rows,
        IReadOnlyDictionary<int, PredictedValue> ofFirst
    )
    {
        var race = new Race(cycle);
        var costs = new DecisionCosts(cycle.Champion);
        var calibration = cycle.State.Calibration.Find(cycle.Policy);
        var constants = race.FindConstants(rows, outcomes[0].Prediction.Value);
        var ofConstants = constants.ConvertAll(constant =>
            race.Loss.RatesConstants && constant.Weight > 0
                ? costs.Decide(constant.Predict(cycle.Champion))
                : null
        );
        var (ofRule, _) = race.State.Rule.Known.Score(
            [
                .. outcomes.Select(row =>
                    (KnownRule.Find(row.Prediction), row.Truth!.Value, row.Weight)
                ),
            ],
            cycle.Champion.IsClassifier ? cycle.Champion.Classes : null
        );
        return
        [
            .. outcomes.Select((outcome, row) => outcome with { Scores = Score(outcome, row) }),
        ];

        float[] Score(OutcomeRow outcome, int row)
        {
            var cell = new float[RowScores.Length];
            var truth = outcome.Truth!.Value;
            var served = outcome.Prediction;

            // Nobody acted on the open rows of a table.
            if (!served.IsServed)
                return cell;

            new RowScores(cell).Weight = race.Loss.WeightOf(outcome);
            Set(
                Contender.Served,
                cycle.State.Rule.Versions.Contains(served.Version)
                    ? ofRule[row]
                    : ProbabilityScaling.Apply(served.Value, calibration)
            );
            Set(Contender.Rule, ofRule[row]);
            Set(Contender.FirstVersion, ofFirst.GetValueOrDefault(row));
            Set(
                Contender.Constant,
                ofConstants[constants.FindLastIndex(constant => constant.Since <= served.At)]
            );
            return cell;

            void Set(Contender contender, PredictedValue? value) =>
                new RowScores(cell).Set(
                    contender,
                    value is null ? double.NaN : race.Loss.Of(value, truth),
                    value is null || !costs.AreSet ? double.NaN : costs.Of(value, truth.AsText())
                );
        }
    }

    /// <summary>Returns stored rows with the scores of their corrected labels. Each keeps its weight, as it does for training.</summary>
    public static DatasetBatch Correct(
        DatasetBatch batch,
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyDictionary<(string Id, long Row), OutcomeRow> corrected
    )
    {
        var place = OutcomeColumns.IndexOf(schema, OutcomeColumns.Scores.Name);
        if (place < 0)
            return batch;

        float[] column = [.. batch.Columns[place].Vectors!];
        foreach (var (row, prediction) in OutcomeColumns.Identify(batch, schema).Index())
        {
            var weight = RowScores.At(column, row).Weight;
            if (weight > 0 && corrected.TryGetValue(prediction, out var outcome))
            {
                outcome.Scores.Span.CopyTo(column.AsSpan(row * RowScores.Length));
                RowScores.At(column, row).Weight = weight;
            }
        }

        var columns = batch.Columns.ToArray();
        columns[place] = new() { Vectors = column };
        return batch with { Columns = columns };
    }
}
