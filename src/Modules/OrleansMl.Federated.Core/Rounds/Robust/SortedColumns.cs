using System.Collections.Concurrent;
using System.Numerics;
using OrleansMl.Core.Averaging;

namespace OrleansMl.Federated.Core.Rounds.Robust;

/// <summary>
/// The shared loop of coordinate-wise rules: reads a window from all updates, sorts each column and reduces it to one value. Each window runs
/// on one thread, so threads share nothing.
/// </summary>
internal static class SortedColumns
{
    /// <summary>Bytes of updates buffered per thread: 4,096 coordinates of 100 updates. Larger windows overflow the cache; smaller ones need more reads.</summary>
    private const int WindowBytes = 2 << 20;

    private const int MinWindow = 256;
    private const int LargestWindow = 16_384;

    /// <summary>Reduces 16 sorted columns to one value each.</summary>
    /// <param name="sorted">Rows × 16; see <see cref="ColumnSort.Values"/>.</param>
    /// <param name="rows">The number of updates.</param>
    /// <param name="results">Receives the 16 results.</param>
    public delegate void Reduction(ReadOnlySpan<int> sorted, int rows, Span<double> results);

    /// <summary>Sorts and reduces all coordinates.</summary>
    /// <param name="chosen">The indices of the updates to include, at least one.</param>
    /// <param name="reduce">Called on the workers' threads.</param>
    /// <param name="sink">Gets every coordinate once.</param>
    public static void Combine(
        IUpdateWindows updates,
        IReadOnlyList<int> chosen,
        Reduction reduce,
        IWindowSink sink,
        IWorkers workers,
        CancellationToken cancellationToken
    )
    {
        var window = Window(chosen.Count, updates.Elements);
        var idle = new ConcurrentBag<Scratch>();
        workers.ForEach((updates.Elements + window - 1) / window, number =>
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!idle.TryTake(out var scratch))
                scratch = new Scratch(chosen.Count, window);
            var offset = number * window;
            var length = (int)Math.Min(window, updates.Elements - offset);
            for (var row = 0; row < chosen.Count; row++)
                updates.Read(chosen[row], offset, scratch.Values.AsSpan(row * window, length));
            // The last tile may extend past the window; results from the stale values there are not written.
            for (var column = 0; column < length; column += ColumnSort.Columns)
            {
                ColumnSort.Load(scratch.Values, window, column, scratch.Tile);
                ColumnSort.Sort(scratch.Tile);
                reduce(
                    scratch.Tile,
                    chosen.Count,
                    scratch.Results.AsSpan(column, ColumnSort.Columns)
                );
            }
            sink.Write(offset, scratch.Results.AsSpan(0, length));
            idle.Add(scratch);
        });
    }

    /// <summary>Coordinates read at a time: a power of two, so a multiple of a tile's columns.</summary>
    private static int Window(int updates, long elements)
    {
        var fitting = (int)
            Math.Clamp(WindowBytes / sizeof(float) / updates, MinWindow, LargestWindow);
        var needed = (int)Math.Clamp(elements, ColumnSort.Columns, LargestWindow);
        return Math.Min(
            1 << BitOperations.Log2((uint)fitting),
            (int)BitOperations.RoundUpToPowerOf2((uint)needed)
        );
    }

    private sealed class Scratch(int updates, int window)
    {
        public float[] Values { get; } = new float[(long)updates * window];
        public int[] Tile { get; } = new int[updates * ColumnSort.Columns];
        public double[] Results { get; } = new double[window];
    }
}
