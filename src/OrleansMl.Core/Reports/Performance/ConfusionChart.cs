using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Turns a confusion matrix into a heat map.</summary>
public static class ConfusionChart
{
    private const int MaxMatrixClasses = 20;

    /// <summary>Returns the chart of an evaluation's confusion matrix; null if it has none.</summary>
    public static ReportChart? Of(Evaluation evaluation)
    {
        ArgumentNullException.ThrowIfNull(evaluation);
        return evaluation.ConfusionMatrix.Count == 0
            ? null
            : Of(ConfusionMatrix.FromRows(evaluation.ConfusionMatrix), evaluation.Labels);
    }

    internal static ReportChart Of(ConfusionMatrix confusion, IReadOnlyList<string> labels)
    {
        int[] present =
        [
            .. Enumerable
                .Range(0, labels.Count)
                .Where(c => confusion.Actual(c) + confusion.Predicted(c) > 0),
        ];
        var isComplete = present.Length <= MaxMatrixClasses;
        int[] shown =
        [
            .. present
                .OrderByDescending(c =>
                    confusion.Actual(c) + confusion.Predicted(c) - (2 * confusion[c, c])
                )
                .Take(MaxMatrixClasses)
                .Order(),
        ];
        return new ReportChart
        {
            Name = "confusion_matrix",
            Title = "Confusion matrix",
            Description = isComplete
                ? "The diagonal counts the correct predictions."
                : $"There are {present.Length:N0} classes. The matrix shows the {MaxMatrixClasses} that are involved in the most errors.",
            Kind = ChartKind.HeatMap,
            XLabel = "Predicted",
            YLabel = "Actual",
            Categories = [.. shown.Select(c => labels[c])],
            Series =
            [
                .. shown.Select(actual => new ReportSeries
                {
                    Name = labels[actual],
                    Y = [.. shown.Select(predicted => (double)confusion[actual, predicted])],
                }),
            ],
        };
    }
}
