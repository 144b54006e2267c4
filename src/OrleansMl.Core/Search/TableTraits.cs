using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Search;

/// <summary>A table's meta-features, used to find similar tables.</summary>
/// <param name="Rows">The number of rows available for training.</param>
/// <param name="Inputs">The number of input columns.</param>
/// <param name="Categories">The fraction of inputs that are strings or booleans.</param>
/// <param name="Missing">The fraction of input values that are missing.</param>
/// <param name="Classes">The number of target classes, or 0 for regression.</param>
public sealed record TableTraits(
    long Rows,
    int Inputs,
    double Categories,
    double Missing,
    int Classes
)
{
    /// <summary>Computes the meta-features of a planned training run.</summary>
    public static TableTraits Of(DatasetManifest dataset, ModelPlan plan)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        ArgumentNullException.ThrowIfNull(plan);
        var columns = plan.Inputs.Select(input => input.Column).ToHashSet();
        var train = dataset
            .Statistics.Where(split => split.Split == "train")
            .SelectMany(split => split.Columns)
            .Where(column => columns.Contains(column.Column))
            .ToList();
        return new TableTraits(
            DefaultSpaces.CountTrainingRows(dataset),
            plan.Inputs.Count,
            train.Count(column => column.Minimum is null) / (double)Math.Max(1, train.Count),
            train.Sum(column => (double)column.Missing)
                / Math.Max(1, train.Sum(column => (double)column.Missing + column.Count)),
            plan.Heads.Sum(head =>
                head.Type is Training.Configuration.Features.FeatureType.Number
                    ? 0
                    : Math.Max(2, head.Classes.Count)
            )
        );
    }

    /// <summary>Measures dissimilarity. A distance of 1 means ten times the rows, inputs or classes, or all-string instead of all-numeric inputs.</summary>
    public double DistanceTo(TableTraits other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Classes == 0 != (other.Classes == 0)
            ? double.PositiveInfinity
            : Times(Rows, other.Rows)
                + Times(Inputs, other.Inputs)
                + Times(Math.Max(1, Classes), Math.Max(1, other.Classes))
                + Math.Abs(Categories - other.Categories)
                + Math.Abs(Missing - other.Missing);
    }

    private static double Times(double a, double b) =>
        Math.Abs(Math.Log10(Math.Max(1, a)) - Math.Log10(Math.Max(1, b)));
}
