using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Reports.Robustness;

/// <summary>Rows with their predictions and errors, before or after an attack.</summary>
/// <param name="Rows">The rows, with only the model's features.</param>
/// <param name="Predicted">Each row's predicted class index or number.</param>
/// <param name="Errors">Each row's error: 1 if it is misclassified and otherwise 0, or the absolute error of a regression.</param>
internal sealed record AttackedRows(ReportRows Rows, double[] Predicted, double[] Errors)
{
    public int Count => Rows.Count;

    /// <summary>Draws unchanged rows in random order, so that the first few are a random sample too.</summary>
    public static AttackedRows Sample(ReportContext context, int count)
    {
        int[] order = [.. Enumerable.Range(0, context.Evaluated.Count)];
        var random = SplitMix64.For(context.Seed, RandomPurpose.Order, 0);
        count = Math.Min(count, order.Length);
        for (var i = 0; i < count; i++)
        {
            var other = i + (int)random.NextBelow(order.Length - i);
            (order[i], order[other]) = (order[other], order[i]);
        }

        var rows = context.Evaluated.FirstColumns(context.Features.Count).Take(order[..count]);
        return Of(context, rows, ColumnRows.Take(context.Predictions.Values, 1, order[..count]));
    }

    /// <summary>Scores the predictions for some rows.</summary>
    public static AttackedRows Of(ReportContext context, ReportRows rows, double[] predicted) =>
        new(rows, predicted, [.. predicted.Zip(rows.Targets, (a, b) => ErrorOf(context, a, b))]);

    /// <summary>Returns the error of one prediction.</summary>
    public static double ErrorOf(ReportContext context, double predicted, double target)
    {
        if (!context.IsClassification)
            return Math.Abs(predicted - target);
        return (int)predicted == (int)target ? 0 : 1;
    }

    /// <summary>Returns the rows that an attack can still make worse: those classified correctly, or all rows of a regression.</summary>
    public int[] Open(ReportContext context) =>
        [.. Enumerable.Range(0, Count).Where(row => !context.IsClassification || Errors[row] == 0)];

    /// <summary>Copies some rows.</summary>
    public AttackedRows Take(int[] rows) =>
        new(Rows.Take(rows), ColumnRows.Take(Predicted, 1, rows), ColumnRows.Take(Errors, 1, rows));

    /// <summary>Copies the first rows.</summary>
    public AttackedRows First(int count) => Take([.. Enumerable.Range(0, Math.Min(count, Count))]);
}
