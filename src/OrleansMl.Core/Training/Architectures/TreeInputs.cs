using System.Globalization;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>
/// What trees get of an input: numbers as they are, so that decisions can be read, and missing values as they are if
/// training has any: each split learns which way they go.
/// </summary>
internal static class TreeInputs
{
    /// <summary>The input without layers.</summary>
    /// <param name="input">As a network gets it.</param>
    /// <param name="then">The same input of the trees that the training goes on from, or null.</param>
    public static InputPlan Of(InputPlan input, InputPlan? then)
    {
        // Trees that saw no missing value in a column would treat one as 0.
        var fill = input is { Transform: NumberTransform, ImputedValue: { } imputed }
            ? double.Parse(imputed, CultureInfo.InvariantCulture)
            : double.NaN;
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
                _ => 1,
            },
        };
    }
}
