using System.Collections.Concurrent;
using System.Runtime.Intrinsics;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>Writes a weighted sum of some updates, window by window.</summary>
internal static class WeightedUpdates
{
    /// <summary>Coordinates per thread at a time: 192 KiB, which stay in cache while the updates are added.</summary>
    private const int Window = 16_384;

    /// <param name="updates">The updates. Only the selected ones are read, once each.</param>
    /// <param name="parts">Update indices and weights, added in this order.</param>
    /// <param name="sink">Gets every coordinate once.</param>
    public static void Combine(
        IUpdateWindows updates,
        IReadOnlyList<(int Update, double Weight)> parts,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        var window = (int)Math.Min(Window, (updates.Elements + 7) / 8 * 8);
        var idle = new ConcurrentBag<(float[] Values, double[] Sums)>();
        workers.ForEach((updates.Elements + Window - 1) / Window, number =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!idle.TryTake(out var scratch))
                scratch = (new float[window], new double[window]);
            var offset = number * Window;
            var length = (int)Math.Min(Window, updates.Elements - offset);
            scratch.Sums.AsSpan().Clear();
            foreach (var (update, weight) in parts)
            {
                updates.Read(update, offset, scratch.Values.AsSpan(0, length));
                Add(scratch.Sums, scratch.Values, weight);
            }
            sink.Write(offset, scratch.Sums.AsSpan(0, length));
            idle.Add(scratch);
        });
    }

    /// <summary>Adds the weighted values to the sums. Both spans have the same length, a multiple of 8.</summary>
    private static void Add(Span<double> sums, ReadOnlySpan<float> values, double weight)
    {
        // Never fuse the multiply and add, so results are bit-identical on CPUs with and without FMA.
        var factor = Vector256.Create(weight);
        for (var i = 0; i < values.Length; i += Vector256<float>.Count)
        {
            var (low, high) = Vector256.Widen(Vector256.Create(values[i..]));
            var first = sums.Slice(i, Vector256<double>.Count);
            var second = sums.Slice(i + Vector256<double>.Count, Vector256<double>.Count);
            (Vector256.Create<double>(first) + (low * factor)).CopyTo(first);
            (Vector256.Create<double>(second) + (high * factor)).CopyTo(second);
        }
    }
}
