using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Finds the numeric inputs whose missing values are left to the trees, although no training row lacks a value. This happens when the
/// dataset's missing values are all in other rows, such as unlabeled rows or a held-out fold. LightGBM would treat a missing value as 0.
/// </summary>
internal static class CompleteColumns
{
    /// <summary>Returns the training mean of each such input, by feature index.</summary>
    public static Dictionary<int, double> MeansOf(ModelPlan plan, SplitTable rows)
    {
        List<int> columns = [];
        var width = 0;
        foreach (var input in plan.Inputs)
        {
            if (
                input.Transform is NumberTransform { AllowsMissing: true } number
                && double.IsNaN(number.Fill)
            )
                columns.Add(width);
            width += input.Width;
        }

        // A column drops out at its first missing value, so the scan usually ends early.
        var features = ((FeatureColumn.Dense)rows.Features[0]).Values;
        var sums = new double[width];
        for (var row = 0; row < rows.Rows && columns.Count > 0; row++)
        {
            var values = features[row];
            for (var i = columns.Count - 1; i >= 0; i--)
            {
                var value = values[columns[i]];
                sums[columns[i]] += value;
                if (float.IsNaN(value))
                    columns.RemoveAt(i);
            }
        }

        return columns.ToDictionary(column => column, column => sums[column] / rows.Rows);
    }
}
