using OrleansMl.Contracts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Documents;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>
/// Builds LightGBM's binned dataset from rows on disk, a chunk at a time. The bin boundaries come from the rows that LightGBM would sample
/// from a table in memory, so the trees are the same unless the memory limit requires a smaller sample.
/// </summary>
internal static unsafe class StreamedBins
{
    private const int ChunkBytes = 1 << 20;

    /// <summary>LightGBM's <c>kZeroThreshold</c>: smaller values are left out of a sample.</summary>
    private const float Zero = 1e-35f;

    /// <summary>Labels, weights, and the indices by which rows are sorted into leaves.</summary>
    private const int BytesPerRow = 32;

    /// <summary>Initial scores, scores, gradients and Hessians.</summary>
    private const int BytesPerScore = 32;

    /// <summary>While a sparse feature is binned, each nonzero value is kept with its row number.</summary>
    private const int BytesPerSparseValue = 10;

    /// <summary>Returns the handle of a new native dataset.</summary>
    /// <param name="features">One or more rows on disk.</param>
    /// <param name="scores">The trees of one iteration: the number of classes, or 1.</param>
    /// <param name="parameters">LightGBM's parameters.</param>
    /// <exception cref="InvalidInputException">The binned rows would not fit in memory.</exception>
    public static nint Create(RowStore<float> features, int scores, string parameters)
    {
        var spill = features.Spill!;
        var dataset = CreateEmpty(
            features,
            scores,
            $"{parameters}bin_construct_sample_cnt={spill.Budget.BinSampleRows(features.Width)} "
        );
        try
        {
            spill.Release();
            Fill(dataset, features);
            return dataset;
        }
        catch
        {
            _ = LightGbm.LGBM_DatasetFree(dataset);
            throw;
        }
    }

    private static nint CreateEmpty(RowStore<float> features, int scores, string parameters)
    {
        var rows = (int)features.Rows;
        var width = features.Width;
        var sample = new int[Math.Min(rows, features.Spill!.Budget.BinSampleRows(width))];
        int sampled;
        fixed (int* indices = sample)
            LightGbm.Check(LightGbm.LGBM_SampleIndices(rows, parameters, indices, out sampled));

        var values = new double[checked(width * sampled)];
        var places = new int[values.Length];
        var counts = new int[width];
        for (var i = 0; i < sampled; i++)
        {
            var row = features[sample[i]];
            for (var column = 0; column < width; column++)
            {
                if (Math.Abs(row[column]) <= Zero)
                    continue;
                var place = (column * sampled) + counts[column]++;
                values[place] = row[column];
                places[place] = i;
            }
        }
        CheckMemory(
            features,
            scores,
            counts.Sum(count => Math.Min(1, (double)BytesPerSparseValue * count / sampled))
        );

        var valueColumns = new nint[width];
        var placeColumns = new nint[width];
        fixed (double* firstValue = values)
        fixed (int* firstPlace = places)
        {
            for (var column = 0; column < width; column++)
            {
                valueColumns[column] = (nint)(firstValue + (column * sampled));
                placeColumns[column] = (nint)(firstPlace + (column * sampled));
            }
            LightGbm.Check(
                LightGbm.LGBM_DatasetCreateFromSampledColumn(
                    valueColumns,
                    placeColumns,
                    width,
                    counts,
                    sampled,
                    rows,
                    rows,
                    parameters,
                    out var dataset
                )
            );
            return dataset;
        }
    }

    private static void CheckMemory(RowStore<float> features, int scores, double binBytes)
    {
        var budget = features.Spill!.Budget;
        var bytes = (long)(features.Rows * (binBytes + BytesPerRow + (BytesPerScore * scores)));
        if (bytes > budget.AvailableBytes)
            throw new InvalidInputException(
                $"Boosted trees keep their binned rows in memory. This data ({features.Rows:N0} rows × {features.Width:N0} features) needs about {ByteSize.Format(bytes)}, but only {ByteSize.Format(budget.AvailableBytes)} are available within {budget}. Use fewer rows or columns, or raise the memory limit. Alternatively, train a neural network or a linear model: both can stream any number of rows from disk."
            );
    }

    private static void Fill(nint dataset, RowStore<float> features)
    {
        var rows = (int)features.Rows;
        var width = features.Width;
        var chunkRows = Math.Clamp(ChunkBytes / features.RowBytes, 1, rows);
        var chunk = new float[chunkRows * width];
        for (var first = 0; first < rows; )
        {
            var count = Math.Min(chunkRows, rows - first);
            for (var i = 0; i < count; i++)
                features[first + i].CopyTo(chunk.AsSpan(i * width));
            LightGbm.Check(
                LightGbm.LGBM_DatasetPushRows(dataset, chunk, LightGbm.Single, count, width, first)
            );
            first += count;
        }
    }
}
