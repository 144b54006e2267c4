using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.Adversarial;

/// <summary>How far an attack may move the values of a column. Pixels are on a scale of 0 to 1; other values are in their own unit.</summary>
/// <param name="Unit">The change that ε = 1 allows: 1 for pixels, otherwise the column's standard deviation.</param>
/// <param name="Minimum">The smallest valid value.</param>
/// <param name="Maximum">The largest valid value.</param>
/// <param name="IsInteger">Whether values must remain integers.</param>
public sealed record PerturbationRange(double Unit, double Minimum, double Maximum, bool IsInteger)
{
    /// <summary>The range of an image.</summary>
    public static PerturbationRange Pixels { get; } = new(1, 0, 1, IsInteger: false);

    /// <summary>Returns the largest change at some ε.</summary>
    public double RadiusAt(double epsilon) =>
        IsInteger ? Math.Floor((epsilon * Unit) + 1e-9) : epsilon * Unit;

    /// <summary>Returns a column's range in the training split, or else in another; null if the dataset has no such numbers.</summary>
    public static PerturbationRange? Of(DatasetManifest dataset, string column)
    {
        ArgumentNullException.ThrowIfNull(dataset);
        var kind = dataset.Schema.FirstOrDefault(known => known.Name == column)?.Kind;
        if (kind is ColumnKind.Image)
            return Pixels;
        if (kind is not (ColumnKind.Number or ColumnKind.Integer or ColumnKind.Vector))
            return null;

        var statistics = dataset
            .Statistics.OrderBy(split => split.Split != "train")
            .SelectMany(split => split.Columns)
            .FirstOrDefault(known => known.Column == column && known.Count > 0);
        return
            statistics is { StandardDeviation: { } unit, Minimum: { } min, Maximum: { } max }
            && double.IsFinite(unit + min + max)
            ? new PerturbationRange(unit, min, max, kind is ColumnKind.Integer)
            : null;
    }

    /// <summary>Returns the ranges of a model's images, numbers and vectors, by column.</summary>
    public static IReadOnlyDictionary<string, PerturbationRange> Of(
        DatasetManifest dataset,
        ModelPlan model
    )
    {
        ArgumentNullException.ThrowIfNull(model);
        Dictionary<string, PerturbationRange> ranges = [];
        foreach (var input in model.Inputs)
        {
            if (IsContinuous(input.Transform) && Of(dataset, input.Column) is { } range)
                ranges[input.Column] = range;
        }
        return ranges;
    }

    /// <summary>Whether a network has useful gradients with respect to an input.</summary>
    public static bool IsContinuous(InputTransform transform) =>
        transform is ImageTransform or NumberTransform or VectorTransform;
}
