using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Diagnostics;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Diagnostics;

/// <summary>Samples the training rows for the checks that do not depend on the model.</summary>
internal static class ProbeSampler
{
    private const int MaxRows = 2_000;
    private const int RunLength = 100;
    private const int MaxFeatures = 128;

    /// <summary>A category becomes this many indicator features; further values share them.</summary>
    private const int CategoryWidth = 6;

    private const float MaxDeviations = 3;

    /// <summary>Returns the sample for one output.</summary>
    public static ProbeRows Sample(ModelPlan model, SplitTable table, int output)
    {
        var rows = ChooseRows(table.Rows);
        var features = ChooseFeatures(InputSlice.Of(model, table));
        var values = new float[rows.Length * features.Length];
        for (var i = 0; i < rows.Length; i++)
        {
            for (var feature = 0; feature < features.Length; feature++)
                values[(i * features.Length) + feature] = Read(features[feature], rows[i]);
        }

        for (var feature = 0; feature < features.Length; feature++)
        {
            if (features[feature].Input.Input.Transform is not CategoryTransform)
                Standardize(values, feature, features.Length);
        }
        return new ProbeRows(
            values,
            [.. rows.Select(row => table.Targets[output].Read(row))],
            model.Heads[output].Labels().Count
        );
    }

    private static int[] ChooseRows(int rows)
    {
        if (rows <= MaxRows)
            return [.. Enumerable.Range(0, rows)];

        const int Runs = MaxRows / RunLength;
        return
        [
            .. Enumerable
                .Range(0, Runs)
                .SelectMany(run => Enumerable.Range((int)((long)run * rows / Runs), RunLength)),
        ];
    }

    private static (InputSlice Input, int Index)[] ChooseFeatures(IReadOnlyList<InputSlice> inputs)
    {
        var all = inputs
            .SelectMany(input =>
                Enumerable
                    .Range(
                        0,
                        input.Input.Transform is CategoryTransform ? CategoryWidth : input.Width
                    )
                    .Select(index => (input, index))
            )
            .ToArray();
        var count = Math.Min(all.Length, MaxFeatures);
        return [.. Enumerable.Range(0, count).Select(i => all[(long)i * all.Length / count])];
    }

    private static float Read((InputSlice Input, int Index) feature, int row)
    {
        if (feature.Input.Input.Transform is not CategoryTransform)
            return feature.Input.Read(row, feature.Index);

        return (int)feature.Input.Read(row, 0) % CategoryWidth == feature.Index ? 1 : 0;
    }

    private static void Standardize(float[] values, int feature, int width)
    {
        var count = 0;
        var mean = 0.0;
        var squares = 0.0;
        for (var i = feature; i < values.Length; i += width)
        {
            if (!float.IsFinite(values[i]))
                continue;
            var difference = values[i] - mean;
            mean += difference / ++count;
            squares += difference * (values[i] - mean);
        }

        var deviation = Math.Sqrt(squares / Math.Max(1, count));
        for (var i = feature; i < values.Length; i += width)
            values[i] =
                deviation > 0 && float.IsFinite(values[i])
                    ? Math.Clamp(
                        (float)((values[i] - mean) / deviation),
                        -MaxDeviations,
                        MaxDeviations
                    )
                    : 0;
    }
}
