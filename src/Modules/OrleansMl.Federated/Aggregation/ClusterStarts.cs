using OrleansMl.Core.Averaging;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Aggregation;

/// <summary>
/// Derives the initial weights of several cluster models from one model. Identical models would never diverge, because every device would pick
/// the first. Each weight is therefore perturbed by a few percent, with perturbations that sum to zero across models. To first order, a
/// device's choice then depends on its own data rather than on the models' overall quality.
/// </summary>
public static class ClusterStarts
{
    /// <summary>The standard deviation of the perturbations before centering, relative to the weight.</summary>
    private const double RelativeStdDev = 0.1;

    /// <summary>The half-width of a uniform distribution with unit variance.</summary>
    private const double HalfWidth = 1.7320508075688772;

    /// <summary>Writes the perturbed weights of all models.</summary>
    /// <param name="from">The source model's weights file.</param>
    /// <param name="one">The source model's shared tensors. Other tensors are copied once.</param>
    /// <param name="clusters">The number of models, at least 2.</param>
    /// <param name="seed">The same seed gives the same file on every machine.</param>
    /// <param name="to">The file to write.</param>
    /// <param name="statistics">The tensors that all models get unchanged.</param>
    /// <exception cref="InvalidDataException">All weights are 0, so relative perturbations have no effect.</exception>
    public static void Write(
        string from,
        UpdateLayout one,
        int clusters,
        long seed,
        string to,
        BatchNormStatistics? statistics = null
    )
    {
        ArgumentNullException.ThrowIfNull(one);
        ArgumentOutOfRangeException.ThrowIfLessThan(clusters, 2);
        using var source = SafetensorsSource.Open(from);
        var all = ClusterTensors.Repeat(one, clusters);
        using var target = SafetensorsTarget.Create(
            to,
            source
                .Header.Entries.Select(static e => (e.Name, e.Type, e.Shape))
                .Concat(
                    all.Tensors.Skip(one.Tensors.Count)
                        .Select(static t => (t.Name, SafetensorsType.F32, t.Shape))
                ),
            source.Header.Metadata
        );
        var weights = WeightsFile.Find(source.Header, one, SafetensorsType.F32);
        var made = WeightsFile.Find(target.Header, all, SafetensorsType.F32);
        foreach (var entry in source.Header.Entries.Except(weights))
            WeightsFile.Copy(
                source,
                entry,
                target,
                target.Header.Entries.Single(e => e.Name == entry.Name)
            );
        var randoms = new SplitMix64[clusters];
        for (var cluster = 0; cluster < clusters; cluster++)
            randoms[cluster] = SplitMix64.For(seed, RandomPurpose.Initialization, cluster);
        var differs = false;
        for (long window = 0; window < RoundWindow.Count(one.Elements); window++)
        {
            var (offset, count) = RoundWindow.At(window, one.Elements);
            var begun = new float[count];
            WeightsFile.Read<float>(source, weights, one, offset, begun);
            differs |= begun.AsSpan().ContainsAnyExcept(0f);
            var changed = Change(begun, randoms);
            for (var cluster = 0; cluster < clusters; cluster++)
                WeightsFile.Write<float>(
                    target,
                    made,
                    all,
                    (cluster * one.Elements) + offset,
                    changed[cluster]
                );
        }
        foreach (var tensor in statistics?.Means.Concat(statistics.Variances) ?? [])
            WeightsFile.Copy(source, weights[tensor % weights.Length], target, made[tensor]);

        if (!differs)
            throw new InvalidDataException(
                $"All initial weights are 0. The job needs nonzero weights to derive {clusters} different starting models (model.clusters). Start the job from a trained model version."
            );
    }

    /// <summary>Perturbs one window for each model. Uses only addition and multiplication, so results are bit-identical across machines.</summary>
    private static float[][] Change(float[] begun, SplitMix64[] randoms)
    {
        var changed = new float[randoms.Length][];
        for (var cluster = 0; cluster < changed.Length; cluster++)
            changed[cluster] = new float[begun.Length];
        var draws = new double[randoms.Length];
        for (var i = 0; i < begun.Length; i++)
        {
            var mean = 0.0;
            for (var cluster = 0; cluster < draws.Length; cluster++)
            {
                draws[cluster] = (2 * randoms[cluster].NextDouble()) - 1;
                mean += draws[cluster];
            }
            mean /= draws.Length;
            for (var cluster = 0; cluster < draws.Length; cluster++)
                changed[cluster][i] = (float)(
                    begun[i] * (1 + (RelativeStdDev * HalfWidth * (draws[cluster] - mean)))
                );
        }
        return changed;
    }
}
