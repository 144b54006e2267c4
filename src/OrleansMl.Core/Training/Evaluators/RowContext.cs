using System.Globalization;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Core.Training.Evaluators;

/// <summary>What a task reads from a dataset's row besides the inputs and the ground truth, to score the row together with others.</summary>
/// <param name="UnitColumn">The column whose rows form one unit, such as a query.</param>
internal record RowContext(string UnitColumn)
{
    public virtual IEnumerable<string> Columns => [UnitColumn];

    /// <summary>Returns the prediction with its row's context; null if the row is not scored.</summary>
    public virtual PredictedValue? Apply(
        PredictedValue prediction,
        Func<string, ColumnBatch> columns,
        int row
    ) => prediction with { Unit = TextOf(columns(UnitColumn), row) ?? prediction.Unit };

    private static string? TextOf(ColumnBatch values, int row) =>
        CategoryText.Of(null, values, row)
        ?? (
            values.NumberAt(row) is var number && double.IsNaN(number)
                ? null
                : number.ToString(CultureInfo.InvariantCulture)
        );
}
