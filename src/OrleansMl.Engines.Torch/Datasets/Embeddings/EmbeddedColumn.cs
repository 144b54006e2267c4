using System.Runtime.InteropServices;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Engines.Torch.Datasets.Embeddings;

/// <summary>The embeddings of one input in the dataset's row order, in a scratch file, so that an attempt does not depend on the cache's size.</summary>
internal sealed class EmbeddedColumn(string path, int width) : IDisposable
{
    /// <summary>Embeddings that vary by less than this fraction of their size would have their rounding errors magnified.</summary>
    private const double MinRelativeScale = 0.02;

    private readonly FileStream _file = File.Create(path, 1 << 16, FileOptions.DeleteOnClose);
    private readonly double[] _sums = new double[width];
    private double _squares;
    private long _trainRows;

    /// <summary>Appends the next row.</summary>
    /// <param name="embedding">Its embedding; null for a row that training skips.</param>
    /// <param name="isTrain">Whether it is in the training split.</param>
    public void Add(float[]? embedding, bool isTrain)
    {
        _file.Write(MemoryMarshal.AsBytes((embedding ?? new float[width]).AsSpan()));
        if (embedding is null || !isTrain)
            return;

        _trainRows++;
        for (var i = 0; i < width; i++)
        {
            _sums[i] += embedding[i];
            _squares += (double)embedding[i] * embedding[i];
        }
    }

    /// <summary>Reads consecutive rows.</summary>
    public float[] Read(long firstRow, int rows)
    {
        var values = new float[rows * width];
        _file.Position = firstRow * width * sizeof(float);
        _file.ReadExactly(MemoryMarshal.AsBytes(values.AsSpan()));
        return values;
    }

    /// <summary>
    /// Centers the training rows and gives their elements a mean variance of 1, so that the usual penalties and learning rates suit any
    /// encoder. All elements share the scale, which preserves the distances that the encoder was trained to produce.
    /// </summary>
    /// <param name="transform">The unscaled transform.</param>
    /// <param name="norm">The root mean square length that the centered embeddings get instead.</param>
    public VectorTransform Standardize(VectorTransform transform, double? norm = null)
    {
        if (_squares == 0)
            return transform;

        var means = Array.ConvertAll(_sums, sum => sum / _trainRows);
        var meanSquare = _squares / _trainRows / width;
        var variance = meanSquare - means.Average(mean => mean * mean);
        var scale = Math.Sqrt(Math.Max(variance, MinRelativeScale * MinRelativeScale * meanSquare));
        if (norm is { } length)
            scale *= Math.Sqrt(width) / length;
        return transform with
        {
            Shift = Array.ConvertAll(means, mean => (float)mean),
            Scale = [.. Enumerable.Repeat((float)scale, width)],
        };
    }

    public void Dispose() => _file.Dispose();
}
