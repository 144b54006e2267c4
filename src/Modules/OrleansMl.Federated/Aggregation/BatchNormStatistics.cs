using OrleansMl.Core.Training.Architectures;
using OrleansMl.Federated.Core.Packaging;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Aggregation;

/// <summary>The shared tensors that hold running statistics. They are measurements, so the server averages them without its optimizer.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.BatchNormStatistics")]
public sealed record BatchNormStatistics
{
    /// <summary>The positions of the running means in the layout.</summary>
    [Id(0)]
    public required IReadOnlyList<int> Means { get; init; }

    /// <summary>The positions of the running variances in the layout.</summary>
    [Id(1)]
    public required IReadOnlyList<int> Variances { get; init; }

    /// <summary>Whether the training graph leaves the statistics unchanged.</summary>
    [Id(2)]
    public bool AreFrozen { get; init; }

    /// <summary>Finds the statistics in the layout of a job's models. Returns null if there are none.</summary>
    internal static BatchNormStatistics? Find(
        UpdateLayout one,
        int clusters,
        DevicePackage? package,
        bool areFrozen
    )
    {
        var means = Positions(package?.Means, ParameterNames.RunningMean);
        var variances = Positions(package?.Variances, ParameterNames.RunningVariance);
        if (means.Length + variances.Length == 0)
            return null;

        return new BatchNormStatistics
        {
            Means = means,
            Variances = variances,
            AreFrozen = areFrozen,
        };

        int[] Positions(IReadOnlyList<string>? names, string suffix) =>
            [
                .. Enumerable
                    .Range(0, one.Tensors.Count * clusters)
                    .Where(position =>
                    {
                        var name = one.Tensors[position % one.Tensors.Count].Name;
                        return names?.Contains(name)
                            ?? name.EndsWith($".{suffix}", StringComparison.Ordinal);
                    }),
            ];
    }

    /// <summary>Checks whether the tensor at a position of the layout is a statistic.</summary>
    internal bool Contains(int tensor) => Means.Contains(tensor) || Variances.Contains(tensor);

    /// <summary>Replaces the optimizer's result for the statistics in a window of the flat weights.</summary>
    internal void Average(
        RoundInput round,
        long offset,
        ReadOnlySpan<float> before,
        ReadOnlySpan<double> delta,
        Span<float> after
    )
    {
        // The aggregated change of frozen statistics is nothing but privacy noise.
        var rate = AreFrozen && round.IsNoisy ? 0 : 1;
        var end = 0;
        foreach (var (tensor, _, count) in round.Layout.Pieces(offset, after.Length))
        {
            end += count;
            if (!Contains(tensor))
                continue;

            var isVariance = Variances.Contains(tensor);
            for (var i = end - count; i < end; i++)
            {
                var mean = (float)(before[i] + (rate * delta[i]));

                // Quantization, noise or stale updates can overshoot, and a negative variance would make the model return NaN.
                after[i] = isVariance && mean < 0 ? Math.Abs(before[i]) / 2 : mean;
            }
        }
    }
}
