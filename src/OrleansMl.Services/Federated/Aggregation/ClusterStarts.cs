using OrleansMl.Core.Federated.Rounds;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Services.Federated.Aggregation;

/// <summary>
/// The first weights of several models, made of one model's. Equal ones would stay equal: every device would choose the first. So each
/// weight is changed by a few percent of itself, and by changes that cancel out over the models: to the first order, the models then
/// differ for a device by what its own examples ask for, and not by how good they are for everybody.
/// </summary>
public static class ClusterStarts
{
    /// <summary>The changes' deviation before they are made to cancel out, as a share of the weight.</summary>
    private const double Spread = 0.1;

    /// <summary>Half the width of an even distribution whose deviation is 1.</summary>
    private const double HalfWidth = 1.7320508075688772;

    /// <summary>Writes them.</summary>
    /// <param name="from">The one model's weights.</param>
    /// <param name="one">Its shared tensors; others of the file are copied once.</param>
    /// <param name="clusters">Models, 2 or more.</param>
    /// <param name="seed">The same seed gives the same file on every machine.</param>
    /// <param name="to">The file to write.</param>
    /// <param name="statistics">The tensors that all models get unchanged.</param>
    /// <exception cref="InvalidDataException">All weights are 0, so that no share of them makes a difference.</exception>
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

    /// <summary>A window of each model. Sums and products alone: the same bits everywhere.</summary>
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
                mean += draws[cluster] = (2 * randoms[cluster].NextDouble()) - 1;
            mean /= draws.Length;
            for (var cluster = 0; cluster < draws.Length; cluster++)
                changed[cluster][i] = (float)(
                    begun[i] * (1 + (Spread * HalfWidth * (draws[cluster] - mean)))
                );
        }
        return changed;
    }
}
