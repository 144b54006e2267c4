namespace OrleansMl.Core.Averaging;

/// <summary>
/// Sums updates in wrapping 64-bit integers, so the result is bit-identical for any order, reduction tree or replay. Threads may add to
/// different windows (<see cref="RoundWindow"/>) concurrently, but never to the same one.
/// </summary>
public sealed class FixedPointSum : IDisposable
{
    /// <summary>
    /// Elements per tile. Their sums (128 KiB) stay in the L2 cache, and reads are long enough for hardware prefetching. Tiles of 1,024 and
    /// 65,536 both took 1.5 times as long.
    /// </summary>
    private const int Tile = 16_384;

    private const int BatchSize = 4;

    private readonly SumMemory _memory;

    /// <summary>Tracks initialized windows. Each is cleared on first use by the thread that uses it, which saves a separate pass.</summary>
    private readonly bool[] _begun;

    /// <param name="elements">Elements per update, at least 0. Each takes eight bytes.</param>
    public FixedPointSum(long elements)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(elements);
        Elements = elements;
        _begun = new bool[RoundWindow.Count(elements)];
        _memory = SumMemory.Take(elements);
    }

    /// <summary>Elements per update.</summary>
    public long Elements { get; }

    /// <summary>Adds <c>round(value · coefficient · 2^bits)</c>, half to even.</summary>
    /// <param name="offset">The element index of the first value.</param>
    /// <param name="values">Values that satisfy <see cref="FixedPointScale.Fits"/>.</param>
    /// <param name="bits">The round's scale; the same for every update of a sum.</param>
    public void Add(long offset, ReadOnlySpan<float> values, double coefficient, int bits)
    {
        Check(offset, values.Length);
        var factor = coefficient * FixedPointScale.Unit(bits);
        while (values.Length > 0)
        {
            var sums = Part(offset, values.Length);
            FixedPointKernels.Add(sums, values[..sums.Length], factor);
            values = values[sums.Length..];
            offset += sums.Length;
        }
    }

    /// <summary>Adds a window of several updates tile by tile, so that the sums stay in cache.</summary>
    /// <param name="offset">The first value's element index in the model.</param>
    /// <param name="slices">All of the same length.</param>
    /// <param name="bits">The round's scale.</param>
    public void AddMany(long offset, ReadOnlySpan<UpdateSlice> slices, int bits)
    {
        if (slices.Length == 0)
            return;
        var length = slices[0].Values.Length;
        foreach (var slice in slices)
            if (slice.Values.Length != length)
                throw new ArgumentException(
                    $"Updates differ in length: one has {slice.Values.Length} values, another has {length}.",
                    nameof(slices)
                );
        Check(offset, length);
        AddTiles(offset, 0, length, slices, bits);
    }

    /// <summary>Adds several whole updates, window by window.</summary>
    /// <param name="updates">Each with <see cref="Elements"/> values.</param>
    /// <param name="bits">The round's scale.</param>
    public void AddMany(ReadOnlyMemory<UpdateSlice> updates, int bits, IWorkers workers)
    {
        ArgumentNullException.ThrowIfNull(workers);
        foreach (var update in updates.Span)
            if (update.Values.Length != Elements)
                throw new ArgumentException(
                    $"An update has {update.Values.Length} values, but aggregation expects {Elements}.",
                    nameof(updates)
                );
        workers.ForEach(updates.Length == 0 ? 0 : _begun.Length, window =>
        {
            var (offset, count) = RoundWindow.At(window, Elements);
            AddTiles(offset, (int)offset, count, updates.Span, bits);
        });
    }

    /// <summary>Adds sums of the same scale, wrapping.</summary>
    /// <param name="offset">The element index of the first sum.</param>
    public void Add(long offset, ReadOnlySpan<long> sums)
    {
        Check(offset, sums.Length);
        while (sums.Length > 0)
        {
            var own = Part(offset, sums.Length);
            for (var i = 0; i < own.Length; i++)
                own[i] = unchecked(own[i] + sums[i]);
            sums = sums[own.Length..];
            offset += own.Length;
        }
    }

    /// <summary>Copies sums out.</summary>
    /// <param name="offset">The element index of the first sum.</param>
    /// <param name="into">The destination, which is filled completely.</param>
    public void Read(long offset, Span<long> into)
    {
        Check(offset, into.Length);
        while (into.Length > 0)
        {
            var own = Part(offset, into.Length);
            own.CopyTo(into);
            into = into[own.Length..];
            offset += own.Length;
        }
    }

    /// <summary>Returns a window's sums without copying. The span is invalid after <see cref="Dispose"/>.</summary>
    /// <param name="window">From 0 to below <see cref="RoundWindow.Count"/>.</param>
    public ReadOnlySpan<long> Window(long window)
    {
        var (offset, count) = RoundWindow.At(window, Elements);
        Check(offset, count);
        return Part(offset, count);
    }

    /// <summary>Frees the memory. The sum must no longer be in use.</summary>
    public void Dispose() => _memory.Dispose();

    private void AddTiles(
        long offset,
        int first,
        int count,
        ReadOnlySpan<UpdateSlice> slices,
        int bits
    )
    {
        var unit = FixedPointScale.Unit(bits);
        Span<double> factors = stackalloc double[BatchSize];
        while (count > 0)
        {
            var sums = Part(offset, Math.Min(Tile, count));
            var i = 0;
            for (; i <= slices.Length - BatchSize; i += BatchSize)
            {
                for (var k = 0; k < BatchSize; k++)
                    factors[k] = slices[i + k].Coefficient * unit;
                FixedPointKernels.Add(
                    sums,
                    slices[i].Values.Span.Slice(first, sums.Length),
                    slices[i + 1].Values.Span.Slice(first, sums.Length),
                    slices[i + 2].Values.Span.Slice(first, sums.Length),
                    slices[i + 3].Values.Span.Slice(first, sums.Length),
                    factors
                );
            }
            for (; i < slices.Length; i++)
                FixedPointKernels.Add(
                    sums,
                    slices[i].Values.Span.Slice(first, sums.Length),
                    slices[i].Coefficient * unit
                );
            offset += sums.Length;
            first += sums.Length;
            count -= sums.Length;
        }
    }

    /// <summary>Returns the sums from an offset, up to the end of its window at most.</summary>
    private Span<long> Part(long offset, int max)
    {
        var window = offset / RoundWindow.Elements;
        var (begin, count) = RoundWindow.At(window, Elements);
        if (!_begun[window])
        {
            _memory.Slice(begin, count).Clear();
            _begun[window] = true;
        }
        return _memory.Slice(offset, (int)Math.Min(max, begin + count - offset));
    }

    private void Check(long offset, int count)
    {
        ObjectDisposedException.ThrowIf(_memory.IsClosed, this);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(offset, Elements - count);
    }
}
