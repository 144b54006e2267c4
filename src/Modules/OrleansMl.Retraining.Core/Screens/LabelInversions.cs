using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Retraining.Core.Screens;

/// <summary>Weighs the ways in which labels get inverted upstream: two classes are exchanged, or numbers are mirrored.</summary>
/// <remarks>
/// A row's evidence is the log-likelihood ratio of its restored label and its reported one, under the served prediction. For a number, it is
/// the logarithm of the ratio of their errors, which needs no estimate of the usual error.
/// </remarks>
internal static class LabelInversions
{
    private const double MaxRowEvidence = 3;
    private const int MaxPairs = 3;

    /// <summary>Returns each row's evidence, for each likely inversion.</summary>
    /// <param name="labels">The statistics of the earlier labels, by split.</param>
    public static IEnumerable<double[]> Weigh(
        RetrainedTask task,
        IReadOnlyList<OutcomeRow> rows,
        IReadOnlyList<ColumnStatistics> labels
    ) =>
        task switch
        {
            { IsClassifier: false } => FindCenters(labels)
                .Select(center => rows.Select(row => WeighMirroring(row, center)).ToArray()),
            { Classes.Count: 2 } =>
            [
                [.. rows.Select(WeighOpposite)],
            ],
            _ => FindConfusions(task, rows)
                .Select(pair =>
                    rows.Select(row => WeighExchange(row, task.SpellLabel(row), pair)).ToArray()
                ),
        };

    /// <summary>Returns the evidence that a row has the other of two classes.</summary>
    public static double WeighOpposite(OutcomeRow row)
    {
        var predicted = row.Prediction.Value;
        return
            predicted.Probabilities?.TryGetValue(
                predicted.MatchClass(row.Truth!.Value.AsText()!),
                out var probability
            ) == true
            ? Compare(1 - probability, probability)
            : 0;
    }

    // A changed sign mirrors numbers at 0, and a reversed scale near their mean.
    private static double[] FindCenters(IReadOnlyList<ColumnStatistics> labels) =>
        labels.MaxBy(split => split.Count)?.Mean is { } mean ? [0, mean] : [0];

    private static IEnumerable<(string, string)> FindConfusions(
        RetrainedTask task,
        IReadOnlyList<OutcomeRow> rows
    ) =>
        rows.Select(row => (Served: row.Prediction.Value.Label, Reported: task.SpellLabel(row)))
            .Where(each => each is (not null, not null) && each.Served != each.Reported)
            .CountBy(each =>
                string.CompareOrdinal(each.Served, each.Reported) < 0
                    ? (each.Served!, each.Reported!)
                    : (each.Reported!, each.Served!)
            )
            .OrderByDescending(each => each.Value)
            .Take(MaxPairs)
            .Select(each => each.Key);

    private static double WeighMirroring(OutcomeRow row, double center) =>
        (row.Truth!.Value.AsNumber(), row.Prediction.Value.Number) is ({ } label, { } served)
            ? Compare(Math.Abs(label - served), Math.Abs((2 * center) - label - served))
            : 0;

    private static double WeighExchange(
        OutcomeRow row,
        string? label,
        (string One, string Other) pair
    ) =>
        row.Prediction.Value is { Probabilities: { } classes, Rest: var rest }
        && (label == pair.One || label == pair.Other)
            ? Compare(
                classes.GetValueOrDefault(label == pair.One ? pair.Other : pair.One, rest),
                classes.GetValueOrDefault(label, rest)
            )
            : 0;

    private static double Compare(double inverted, double sound) =>
        Math.Log(inverted / sound) is var ratio && double.IsNaN(ratio)
            ? 0
            : Math.Clamp(ratio, -MaxRowEvidence, MaxRowEvidence);
}
