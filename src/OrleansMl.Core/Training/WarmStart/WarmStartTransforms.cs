using OrleansMl.Core.Training.Architectures;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Preserves the scaling and category indices that a base model's weights were trained with. New categories are appended.</summary>
internal static class WarmStartTransforms
{
    /// <summary>Aligns a new transform with the base model's as far as possible; returns null if they are incompatible.</summary>
    public static InputTransform? Continue(InputTransform now, InputTransform then) =>
        (now, then) switch
        {
            // A formerly constant column had no effect, so there is no scaling to preserve.
            (NumberTransform a, NumberTransform b) when double.IsFinite(b.Scale) => a with
            {
                Fill = b.Fill,
                FlagsMissing = b.FlagsMissing,
                Ramps = b.Ramps,
                Shift = a.Datatype == "INT64" ? Math.Round(b.Shift) : b.Shift,
                Scale = b.Scale,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (DateTransform a, DateTransform b) when double.IsFinite(b.Scale) => a with
            {
                Shift = b.Shift,
                Scale = b.Scale,
                HasTimes = a.HasTimes || b.HasTimes,
                Cycles = b.Cycles,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (BinaryTransform a, BinaryTransform b) => a with
            {
                Fill = b.Fill,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (CategoryTransform a, CategoryTransform b) when a.FromInteger == b.FromInteger =>
                ContinueCategory(a, b),
            (VectorTransform a, VectorTransform b)
                when a.Length == b.Length && a.Encoder?.Hash == b.Encoder?.Hash => a with
            {
                Encoder = b.Encoder is { AllowsMissing: true }
                    ? a.Encoder! with
                    {
                        AllowsMissing = true,
                    }
                    : a.Encoder,
                Shift = b.Shift,
                Scale = b.Scale,
            },
            (TagsTransform a, TagsTransform b) => a with
            {
                Separator = b.Separator,
                Values = [.. b.Values, .. a.Values.Except(b.Values)],
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (TextTransform a, TextTransform b) when a.HasSameFeatures(b) => b with
            {
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (ImageTransform a, ImageTransform b)
                when (a.Height, a.Width, a.Channels) == (b.Height, b.Width, b.Channels) => a with
            {
                Mean = b.Mean,
                Deviation = b.Deviation,
            },
            _ => null,
        };

    /// <summary>Maps each of a transform's unencoded features to its index in the base transform, or -1 if it is new.</summary>
    public static int[] MapFeatureIndices(InputTransform now, InputTransform then) =>
        (now, then) switch
        {
            (CategoryTransform a, CategoryTransform b) => Values(a, b),
            (DateTransform a, DateTransform b) =>
            [
                .. Enumerable.Range(0, a.Width).Select(i => i < b.Width ? i : -1),
            ],
            (TagsTransform a, TagsTransform b) =>
            [
                .. Enumerable.Range(0, a.Values.Count).Select(i => i < b.Values.Count ? i : -1),
            ],
            (NumberTransform a, _) => [.. Enumerable.Range(0, a.Width)],
            (TextTransform a, _) => [.. Enumerable.Range(0, a.Width)],
            (VectorTransform a, _) => [.. Enumerable.Range(0, a.Length)],
            (ImageTransform a, _) => [.. Enumerable.Range(0, a.Height * a.Width * a.Channels)],
            _ => [0],
        };

    private static CategoryTransform ContinueCategory(CategoryTransform now, CategoryTransform then)
    {
        var values = Extend(then.Values, now);
        var meansOfNew = new float[(values.Count - then.Values.Count) * then.MeansPerValue];
        return now with
        {
            Values = values,
            AllowsMissing = now.AllowsMissing || then.AllowsMissing,
            MeansPerValue = then.MeansPerValue,
            TargetMeans = then.TargetMeans is null ? null : [.. then.TargetMeans, .. meansOfNew],
        };
    }

    /// <summary>Appends the new categories. Only a listed vocabulary can match a value to another spelling than its normalized one.</summary>
    private static List<string> Extend(IReadOnlyList<string> known, CategoryTransform now)
    {
        List<string> values =
        [
            .. known,
            .. now.Values.ExceptBy(known.Select(ValueText.Normalize), ValueText.Normalize),
        ];
        if (now.Complete && PlanSignature.CanList(values))
            return values;

        var normalized = values.ConvertAll(ValueText.Normalize);
        return normalized.Distinct().Count() == values.Count ? normalized : values;
    }

    /// <summary>Maps categories to their base indices. A new category starts from the weights for unknown values.</summary>
    private static int[] Values(CategoryTransform now, CategoryTransform then)
    {
        return [0, .. now.Values.Select(value => Vocabulary.Of(then.Values).IndexOf(value) + 1)];
    }
}
