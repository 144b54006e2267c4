using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Storage.Blocks;

namespace OrleansMl.Storage.Serving;

/// <summary>
/// The compact form of a histogram of scores. Every commit rewrites its statistics, and as JSON, the thousand bins would cost more than its
/// predictions and outcomes.
/// </summary>
internal static class PackedScores
{
    private const byte Format = 1;
    private const float BinsPerUnit = 1_000;

    /// <summary>Takes the scores that lie exactly on a bin out of a histogram. Returns null if it has none at all.</summary>
    public static byte[]? Take(MetricSums histogram)
    {
        if (histogram.Scores.Count == 0)
            return null;

        using var writer = new BlockWriter();
        var previous = 0L;
        foreach (var score in histogram.Scores.Keys.Order())
        {
            var bin = (long)MathF.Round(score * BinsPerUnit);
            if (bin / BinsPerUnit != score || !histogram.Scores.Remove(score, out var counts))
                continue;

            writer.WriteInteger(bin - previous);
            writer.WriteInteger(counts.Positives);
            writer.WriteInteger(counts.Negatives);
            previous = bin;
        }

        return writer.ToArray(Format);
    }

    public static void AddTo(MetricSums histogram, byte[] packed)
    {
        using var reader = new BlockReader(packed, Format);
        for (var bin = 0L; reader.BaseStream.Position < packed.Length; )
        {
            bin += reader.ReadInteger();
            histogram.Scores[bin / BinsPerUnit] = new(
                (int)reader.ReadInteger(),
                (int)reader.ReadInteger()
            );
        }
    }
}
