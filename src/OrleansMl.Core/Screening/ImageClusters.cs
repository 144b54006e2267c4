using System.Numerics.Tensors;
using OrleansMl.Core.Numerics;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Core.Screening;

/// <summary>
/// Groups images by k-means on coarse thumbnails. A trained model would learn a backdoor and so agree with the poisoned labels;
/// a few pixels hardly change a thumbnail, so its cluster still shows what the image is.
/// </summary>
internal sealed class ImageClusters
{
    private const int Grid = 7;
    private const int RowsPerCluster = 150;
    private const int MaxClusters = 200;
    private const int MaxFittedRows = 10_000;
    private const int Iterations = 8;

    /// <summary>A class is foreign to a cluster if it has less than this fraction of the cluster's rows, and less than elsewhere.</summary>
    private const double MaxForeignFraction = 0.2;

    /// <summary>Each cell is clipped at this quantile from either end, which hides a bright trigger where images are usually dark.</summary>
    private const double Clipped = 0.06;

    private readonly int[] _clusterOf;
    private readonly bool[][] _isForeign;

    public ImageClusters(LabeledImages images, Action pulse)
    {
        var rows = images.Labels.Length;
        var random = new SplitMix64(0);
        var sample = new float[Math.Min(rows, MaxFittedRows)][];
        for (var i = 0; i < sample.Length; i++)
            sample[i] = Thumbnail(images, (int)random.NextBelow(rows));
        var low = Quantiles(sample, Clipped);
        var high = Quantiles(sample, 1 - Clipped);
        foreach (var thumbnail in sample)
            TensorPrimitives.Clamp(thumbnail, low, high, thumbnail);
        var centers = FindCenters(
            sample,
            Math.Clamp(
                rows / RowsPerCluster,
                Math.Min(rows / 20, 2 * images.Classes),
                Math.Max(MaxClusters, 2 * images.Classes)
            ),
            pulse
        );

        _clusterOf = new int[rows];
        var counts = Array.ConvertAll(centers, _ => new int[images.Classes]);
        var totals = new int[images.Classes];
        for (var row = 0; row < rows; row++)
        {
            pulse();
            var thumbnail = Thumbnail(images, row);
            TensorPrimitives.Clamp(thumbnail, low, high, thumbnail);
            _clusterOf[row] = Nearest(centers, thumbnail);
            counts[_clusterOf[row]][images.Labels[row]]++;
            totals[images.Labels[row]]++;
        }

        _isForeign = Array.ConvertAll(counts, byClass =>
        {
            var size = byClass.Sum();
            return byClass
                .Select(
                    (count, label) =>
                        count < size * Math.Min(MaxForeignFraction, 0.75 * totals[label] / rows)
                )
                .ToArray();
        });
    }

    /// <summary>Returns whether images like this row's rarely have a label.</summary>
    public bool IsForeign(int row, int label) => _isForeign[_clusterOf[row]][label];

    private static float[] Quantiles(float[][] sample, double quantile) =>
        [
            .. sample[0]
                .Select(
                    (_, cell) =>
                        OrderStatistics.Quantile(
                            Array.ConvertAll(sample, thumbnail => thumbnail[cell]),
                            quantile
                        )
                ),
        ];

    private static float[][] FindCenters(float[][] sample, int count, Action pulse)
    {
        float[][] centers = [.. sample.Take(Math.Max(1, count))];
        for (var iteration = 0; iteration < Iterations; iteration++)
        {
            pulse();
            var sums = Array.ConvertAll(centers, center => new float[center.Length]);
            var sizes = new int[centers.Length];
            foreach (var thumbnail in sample)
            {
                var nearest = Nearest(centers, thumbnail);
                TensorPrimitives.Add(sums[nearest], thumbnail, sums[nearest]);
                sizes[nearest]++;
            }

            // A tiny cluster may consist of poisoned images alone, which would make them look typical.
            var minSize = iteration < Iterations / 2 ? 0 : sample.Length / centers.Length / 5;
            centers =
            [
                .. sums.Zip(sizes)
                    .Where(cluster => cluster.Second > minSize)
                    .Select(cluster =>
                        Array.ConvertAll(cluster.First, sum => sum / cluster.Second)
                    ),
            ];
        }
        return centers;
    }

    private static int Nearest(float[][] centers, float[] thumbnail)
    {
        var nearest = 0;
        var least = float.MaxValue;
        for (var i = 0; i < centers.Length; i++)
        {
            var distance = TensorPrimitives.Distance(centers[i], thumbnail);
            if (distance < least)
            {
                nearest = i;
                least = distance;
            }
        }
        return nearest;
    }

    private static float[] Thumbnail(LabeledImages images, int row)
    {
        var thumbnail = new float[Grid * Grid * images.Channels];
        var pixels = images.Pixels(row);
        var index = 0;
        for (var y = 0; y < images.Height; y++)
        {
            for (var x = 0; x < images.Width; x++)
            {
                var cell =
                    ((y * Grid / images.Height * Grid) + (x * Grid / images.Width))
                    * images.Channels;
                for (var channel = 0; channel < images.Channels; channel++)
                    thumbnail[cell + channel] += pixels[index++];
            }
        }
        return thumbnail;
    }
}
