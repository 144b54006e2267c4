using OrleansMl.Core.Training.Metrics;

namespace OrleansMl.Federated.Core.Measurements;

/// <summary>Decides whether an evaluation on devices has a confusion matrix. A matrix with gaps would be misread, so it is whole or absent.</summary>
internal static class ConfusionCounts
{
    /// <summary>The most by which a noisy matrix may contradict the accuracy, which has its own noise.</summary>
    private const double MaxContradiction = 0.05;

    /// <summary>Returns the matrix, or no rows if it may show a few devices' examples, or if noise makes it misleading.</summary>
    public static IReadOnlyList<IReadOnlyList<long>> Of(
        MeasuredSums sums,
        MeasuredModel model,
        IReadOnlyDictionary<string, double> metrics
    )
    {
        var classes = Enumerable.Range(0, model.Classes).ToList();
        var rows = classes.ConvertAll(actual =>
            classes.ConvertAll(predicted =>
                (long)Math.Max(0, Math.Round(model.Confusion(sums.Values, actual, predicted)))
            )
        );
        var cells = rows.SelectMany(row => row).ToList();
        if (sums.Noise == 0)
        {
            var disclosure = Disclosure.Of(sums);
            return cells.TrueForAll(cell => cell == 0 || disclosure.Allows(cell)) ? rows : [];
        }

        var accuracy = classes.Sum(each => (double)rows[each][each]) / cells.Sum();
        var contradiction = Math.Abs(accuracy - metrics.GetValueOrDefault(MetricNames.Accuracy));
        return !sums.IsSwamped && contradiction <= MaxContradiction ? rows : [];
    }

    /// <summary>Says why the matrix is absent.</summary>
    public static string ExplainAbsence(MeasuredSums sums) =>
        sums.Noise > 0
            ? "The confusion matrix is left out, because the privacy noise distorts it too much."
            : $"The confusion matrix is left out, because fewer than {Disclosure.MinDevices} devices may have contributed to one of its cells. A lower evaluation.max_examples rules that out for smaller cells.";
}
