using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Numerics;
using OrleansMl.Core.Training.Evaluators;

namespace OrleansMl.Core.Outcomes.Races;

/// <summary>The best prediction without inputs, from all labels that were collected by some time.</summary>
/// <param name="Weight">The summed weights of those labels.</param>
public sealed record KnownConstant(DateTimeOffset Since, double Weight)
{
    /// <summary>The mean label, or the quantile that the model predicts; null for classes.</summary>
    public double? Number { get; init; }

    /// <summary>The fractions of the most frequent classes; null for a number.</summary>
    public IReadOnlyDictionary<string, double>? Classes { get; init; }

    /// <summary>Returns the constant of a dataset's labels.</summary>
    /// <param name="served">Any prediction of the model, for its spelling of the classes.</param>
    public static KnownConstant Of(RetrainedTask task, DatasetManifest rows, PredictedValue served)
    {
        var splits = LabelsOf(task, rows);
        var none = new KnownConstant(DateTimeOffset.MinValue, 0);
        return task.IsClassifier
            ? none.AddClasses(
                splits
                    .SelectMany(split => split.Values)
                    .Select(each => (served.MatchClass(each.Value), (double)each.Count))
            )
            : none.AddNumbers(
                task,
                rows,
                splits.Select(split => (split.Mean ?? 0, (double)split.Count))
            );
    }

    /// <summary>Returns the constant that also knows some new outcomes.</summary>
    public KnownConstant Add(
        RetrainedTask task,
        DatasetManifest rows,
        IEnumerable<(OutcomeRow Row, double Weight)> outcomes,
        DateTimeOffset now
    ) =>
        (
            task.IsClassifier
                ? AddClasses(outcomes.Select(each => (task.SpellLabel(each.Row)!, each.Weight)))
                : AddNumbers(
                    task,
                    rows,
                    outcomes.Select(each => (each.Row.Truth!.Value.AsNumber() ?? 0, each.Weight))
                )
        ) with
        {
            Since = now,
        };

    public PredictedValue Predict(RetrainedTask task) =>
        Classes is null
            ? new() { Number = Number }
            : new()
            {
                Label = Classes.Keys.FirstOrDefault(),
                Probabilities = Classes,

                // A class that was never seen counts as half a row.
                Rest = Math.Max(
                    0.5 / (Weight + 1),
                    (1 - Classes.Values.Sum()) / Math.Max(1, task.Classes.Count - Classes.Count)
                ),
            };

    private static List<ColumnStatistics> LabelsOf(RetrainedTask task, DatasetManifest rows) =>
        [
            .. rows
                .Statistics.SelectMany(split => split.Columns)
                .Where(column => column.Column == task.Label && column.Count > 0),
        ];

    private KnownConstant AddClasses(IEnumerable<(string Class, double Weight)> labels)
    {
        var sums = Classes?.ToDictionary(each => each.Key, each => each.Value * Weight) ?? [];
        var total = Weight;
        foreach (var (name, weight) in labels.Where(label => label.Weight > 0))
        {
            sums[name] = sums.GetValueOrDefault(name) + weight;
            total += weight;
        }

        return this with
        {
            Weight = total,
            Classes = sums.OrderByDescending(each => each.Value)
                .Take(PredictedValue.MaxClasses)
                .ToDictionary(each => each.Key, each => each.Value / total),
        };
    }

    private KnownConstant AddNumbers(
        RetrainedTask task,
        DatasetManifest rows,
        IEnumerable<(double Number, double Weight)> labels
    )
    {
        var mean = Number ?? 0;
        var total = Weight;
        foreach (var (number, weight) in labels.Where(label => label.Weight > 0))
        {
            total += weight;
            mean += (number - mean) * weight / total;
        }

        // A quantile cannot be kept up to date from a sum.
        return this with
        {
            Weight = total,
            Number =
                new RaceLoss(task).Quantile is { } level
                && LabelsOf(task, rows).MaxBy(split => split.Count)?.Quantiles is [_, ..] points
                    ? QuantilePoints.ValueAt(points, level)
                    : mean,
        };
    }
}
