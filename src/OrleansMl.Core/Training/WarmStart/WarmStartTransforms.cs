using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>
/// What an input's weights learnt, they learnt of numbers on one scale and of categories at fixed places: who goes on from them keeps
/// both, and puts new categories behind the old ones.
/// </summary>
internal static class WarmStartTransforms
{
    /// <summary>The transform that a dataset asks for, as far as possible in the terms of an earlier one; null where the two have nothing in common.</summary>
    public static InputTransform? Continue(InputTransform now, InputTransform then) =>
        (now, then) switch
        {
            // What never varied had no say: nothing was learnt of it.
            (NumberTransform a, NumberTransform b) when double.IsFinite(b.Scale) => a with
            {
                Fill = b.Fill,
                Shift = a.Datatype == "INT64" ? Math.Round(b.Shift) : b.Shift,
                Scale = b.Scale,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (DateTransform a, DateTransform b) when double.IsFinite(b.Scale) => a with
            {
                Shift = b.Shift,
                Scale = b.Scale,
                HasTimes = a.HasTimes || b.HasTimes,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (BinaryTransform a, BinaryTransform b) => a with
            {
                Fill = b.Fill,
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
            (CategoryTransform a, CategoryTransform b) when a.FromInteger == b.FromInteger => a with
            {
                Values = [.. b.Values, .. a.Values.Except(b.Values)],
                AllowsMissing = a.AllowsMissing || b.AllowsMissing,
            },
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

    /// <summary>For each feature that a transform gives without an encoder, the same feature of an earlier one; -1: there was none.</summary>
    public static int[] Places(InputTransform now, InputTransform then) =>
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
            (TextTransform a, _) => [.. Enumerable.Range(0, a.Width)],
            (VectorTransform a, _) => [.. Enumerable.Range(0, a.Length)],
            (ImageTransform a, _) => [.. Enumerable.Range(0, a.Height * a.Width * a.Channels)],
            _ => [0],
        };

    /// <summary>A value that is new begins as unknown ones were answered.</summary>
    private static int[] Values(CategoryTransform now, CategoryTransform then)
    {
        var places = then
            .Values.Select((value, i) => (value, i))
            .ToDictionary(pair => pair.value, pair => pair.i + 1);
        return [0, .. now.Values.Select(value => places.GetValueOrDefault(value))];
    }
}
