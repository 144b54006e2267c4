using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Search.Probes;

/// <summary>Encodes columns of any kind for active learning, without using labels.</summary>
public static class RowFeaturizer
{
    private const int MaxCategories = 32;
    private const int MaxImageSide = 14;
    private const int MaxVectorLength = 256;
    private const int MaxWidth = 1_024;

    // Two rows of different categories are then as far apart as the extremes of a number.
    private const float CategoryWeight = 0.7f;

    /// <summary>Encodes rows. Numbers become ranks, categories indicators, images thumbnails, and free text TF-IDF vectors.</summary>
    /// <param name="schema">The input columns.</param>
    /// <param name="columns">Their values, in the same order.</param>
    /// <param name="rows">The number of rows.</param>
    /// <param name="keepsDigits">Whether words that differ only in their digits are distinct.</param>
    public static RowFeatures Build(
        IReadOnlyList<DatasetColumn> schema,
        IReadOnlyList<ColumnBatch> columns,
        int rows,
        bool keepsDigits = false
    )
    {
        var features = new List<float[]>();
        var texts = new List<string?[]>();
        foreach (var (column, values) in schema.Zip(columns))
        {
            if (values.Texts is { } strings && IsFreeText(strings, rows))
                texts.Add(strings);
            else
                features.AddRange(Encode(column, values, rows).Where(Varies));
        }

        // Evenly spaced features of a very wide table bound the memory and the time.
        var width = Math.Min(features.Count, MaxWidth);
        var dense = new float[rows * width];
        for (var feature = 0; feature < width; feature++)
        {
            var values = features[(int)((long)feature * features.Count / width)];
            for (var row = 0; row < rows; row++)
                dense[(row * width) + feature] = values[row];
        }

        var (vocabulary, words) = TextFeaturizer.Build(texts, rows, keepsDigits);
        return new RowFeatures(width, dense, vocabulary, words);
    }

    private static bool Varies(float[] values) =>
        values.Length > 0 && values.AsSpan().ContainsAnyExcept(values[0]);

    private static bool IsFreeText(string?[] texts, int rows)
    {
        var present = texts.Take(rows).OfType<string>().ToList();
        var distinct = present.Distinct(StringComparer.Ordinal).ToList();
        var isMostlyUnique = distinct.Count > present.Count / 2;
        return (isMostlyUnique || distinct.Count > MaxCategories)
            && distinct.Count(text => text.Contains(' ') || !System.Text.Ascii.IsValid(text))
                > distinct.Count / 2;
    }

    private static IEnumerable<float[]> Encode(
        DatasetColumn column,
        ColumnBatch values,
        int rows
    ) =>
        column.Kind switch
        {
            ColumnKind.Text => Categories(values.Texts!, rows),
            ColumnKind.Image => Thumbnail(values.Pixels!, column.Shape, rows),
            ColumnKind.Vector => Vector(values.Vectors!, column.Shape[0], rows),
            _ => Number([.. Enumerable.Range(0, rows).Select(row => NumberAt(values, row))]),
        };

    private static double NumberAt(ColumnBatch values, int row)
    {
        if (values.Missing?[row] == true)
            return double.NaN;
        if (values.Booleans is { } flags)
            return flags[row] ? 1 : 0;
        return values.Numbers?[row] ?? values.Integers![row];
    }

    private static IEnumerable<float[]> Number(double[] values)
    {
        yield return Ranks(values);
        yield return [.. values.Select(value => double.IsNaN(value) ? CategoryWeight : 0)];
    }

    // Ranks make outliers and units irrelevant. Equal values share their middle rank; a missing value gets the median's.
    private static float[] Ranks(double[] values)
    {
        double[] sorted = [.. values.Where(value => !double.IsNaN(value))];
        Array.Sort(sorted);

        var ranks = new Dictionary<double, float>();
        for (int start = 0, end = 0; start < sorted.Length; start = end)
        {
            while (end < sorted.Length && sorted[end].Equals(sorted[start]))
                end++;
            ranks[sorted[start]] = (start + end) / (2f * sorted.Length);
        }

        var median = sorted.Length == 0 ? 0 : ranks[sorted[sorted.Length / 2]];
        return [.. values.Select(value => ranks.GetValueOrDefault(value, median))];
    }

    private static IEnumerable<float[]> Categories(string?[] texts, int rows)
    {
        var counts = texts.Take(rows).CountBy(text => text ?? "", StringComparer.Ordinal).ToList();

        // One indicator describes two categories. Rare categories cannot be learned from a few hundred labels.
        var frequent = counts
            .Where(category => category.Value >= Math.Max(2, rows / 40))
            .OrderByDescending(category => category.Value)
            .Take(counts.Count == 2 ? 1 : MaxCategories);
        foreach (var (category, _) in frequent)
            yield return
            [
                .. texts.Take(rows).Select(text => (text ?? "") == category ? CategoryWeight : 0),
            ];
    }

    private static float[][] Thumbnail(byte[] pixels, IReadOnlyList<int> shape, int rows)
    {
        var height = shape[0];
        var width = shape[1];
        var channels = shape[2];
        var side = channels == 1 ? MaxImageSide : MaxImageSide * 4 / 7;
        var down = Math.Min(side, height);
        var across = Math.Min(side, width);
        var size = height * width * channels;
        var cells = new int[size];
        var areas = new int[down * across * channels];
        for (var at = 0; at < size; at++)
        {
            var (y, x) = Math.DivRem(at / channels, width);
            var cell = (y * down / height * across) + (x * across / width);
            cells[at] = (cell * channels) + (at % channels);
            areas[cells[at]]++;
        }

        float[][] features = [.. areas.Select(_ => new float[rows])];
        var sums = new int[areas.Length];
        for (var row = 0; row < rows; row++)
        {
            Array.Clear(sums);
            for (var at = 0; at < size; at++)
                sums[cells[at]] += pixels[(row * size) + at];
            for (var cell = 0; cell < sums.Length; cell++)
                features[cell][row] = sums[cell] / (255f * areas[cell]);
        }
        return features;
    }

    // A long vector is folded with random signs, which roughly preserves distances.
    private static IEnumerable<float[]> Vector(float[] vectors, int length, int rows)
    {
        var random = new SplitMix64((ulong)length);
        for (var feature = 0; feature < Math.Min(length, MaxVectorLength); feature++)
        {
            var sums = new double[rows];
            for (var element = feature; element < length; element += MaxVectorLength)
            {
                var sign = random.NextBelow(2) == 0 ? 1 : -1;
                for (var row = 0; row < rows; row++)
                    sums[row] += sign * vectors[(row * length) + element];
            }
            yield return Ranks(sums);
        }
    }
}
