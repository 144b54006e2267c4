using System.Globalization;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Families;

/// <summary>
/// Plans the inputs of tree models. Numbers are not scaled, so that splits stay readable. Missing values are kept if the training data has any:
/// each split learns a default direction.
/// </summary>
internal static class TreeInputs
{
    /// <summary>Adapts an input plan for trees, which use no layers.</summary>
    /// <param name="input">The input as planned for a network.</param>
    /// <param name="then">The same input of a warm start's trees, or null.</param>
    public static InputPlan Of(InputPlan input, InputFeatureConfig config, InputPlan? then)
    {
        var fill = FillOf(input, config, then);
        InputTransform transform = input.Transform switch
        {
            NumberTransform { IsSingle: true } number
                when then?.Transform is not NumberTransform { IsSingle: false } => number with
            {
                Fill = fill,
                Shift = 0,
                Scale = 1,
            },
            NumberTransform number => number with { Fill = fill },
            VectorTransform vector => vector with
            {
                Shift = [.. vector.Shift.Select(_ => 0f)],
                Scale = [.. vector.Scale.Select(_ => 1f)],
            },
            var same => same,
        };
        return input with
        {
            Transform = transform,
            Encoder = [],
            Width = transform switch
            {
                VectorTransform vector => vector.Length,
                DateTransform date => date.Width,
                TextTransform text => text.Width,
                TagsTransform tags => tags.Values.Count,
                CategoryTransform category => 1 + category.MeansPerValue,
                _ => 1,
            },
        };
    }

    /// <summary>Returns the number that replaces a missing one; NaN if the trees handle missing values themselves.</summary>
    private static double FillOf(InputPlan input, InputFeatureConfig config, InputPlan? then)
    {
        if (input.Transform is not NumberTransform number)
            return double.NaN;

        // Trees that saw no missing value in a column would treat one as 0. That includes the trees that a warm start inherits.
        if (then?.Transform is NumberTransform earlier && !double.IsNaN(earlier.Fill))
            return earlier.Fill;
        if (input.ImputedValue is { } imputed)
            return double.Parse(imputed, CultureInfo.InvariantCulture);

        return then is null && config.Preprocessing.Missing is MissingValueKind.Constant
            ? number.Fill
            : double.NaN;
    }
}
