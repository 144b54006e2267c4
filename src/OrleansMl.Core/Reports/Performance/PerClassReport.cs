using OrleansMl.Contracts.Reports;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Core.Reports.Performance;

/// <summary>Reports the confusion matrix and the scores of each class.</summary>
internal static class PerClassReport
{
    private const int MaxTableClasses = 100;
    private const int MaxNamedClasses = 5;

    /// <summary>With fewer rows, a class may go unpredicted by chance.</summary>
    private const int MinClassRows = 5;

    public static void Write(ScoredRows scored, ConfusionMatrix confusion, SectionWriter section)
    {
        var labels = scored.Context.Classes;
        int[] present =
        [
            .. Enumerable
                .Range(0, labels.Count)
                .Where(c => confusion.Actual(c) + confusion.Predicted(c) > 0),
        ];

        section.Add(ConfusionChart.Of(confusion, labels));
        section.Add(
            new ReportTable
            {
                Name = "classes",
                Title = "Scores by class",
                Description =
                    present.Length > MaxTableClasses
                        ? $"There are {present.Length:N0} classes. The table shows the {MaxTableClasses} with the lowest F1."
                        : "The class with the lowest F1 comes first.",
                Columns = ["class", "rows", "predicted", "precision", "recall", "f1"],
                Rows =
                [
                    .. present
                        .OrderBy(confusion.F1)
                        .Take(MaxTableClasses)
                        .Select(
                            IReadOnlyList<ReportCell> (c) =>
                                [
                                    labels[c],
                                    confusion.Actual(c),
                                    confusion.Predicted(c),
                                    confusion.Predicted(c) > 0
                                        ? confusion.Precision(c)
                                        : double.NaN,
                                    confusion.Actual(c) > 0 ? confusion.Recall(c) : double.NaN,
                                    confusion.F1(c),
                                ]
                        ),
                ],
            }
        );

        var missed = present
            .Where(c => confusion.Predicted(c) == 0 && confusion.Actual(c) >= MinClassRows)
            .ToList();
        if (missed.Count == 0)
            return;

        var more =
            missed.Count > MaxNamedClasses
                ? $" and {Plurals.Count(missed.Count - MaxNamedClasses, "more class", "more classes")}"
                : "";
        section.AddFinding(
            FindingSeverity.Warning,
            "class_never_predicted",
            $"The model never predicts {string.Join(", ", missed.Take(MaxNamedClasses).Select(c => $"'{labels[c]}'"))}{more}.",
            $"recall 0 on {missed.Sum(confusion.Actual):N0} of {confusion.Total:N0} rows",
            labels.Count == 2
                ? $"{(missed[0] == scored.Context.PositiveClass ? "Lower" : "Raise")} the decision threshold, for example by setting 'threshold: f1' on the output feature."
                : "Add training rows for the classes that are never predicted, or train with class weights."
        );
    }
}
