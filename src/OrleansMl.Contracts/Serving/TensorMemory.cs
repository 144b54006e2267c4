using System.Buffers;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Pooled tensor memory, which returns to its pool once all holders have released it. Never releasing it is safe, because the garbage
/// collector reclaims it. Reading it after releasing it is unsafe, because it may then hold other tensors. Only one thread at a time
/// may rent; any thread may hold and release.
/// </summary>
public sealed class TensorMemory
{
    private byte[]? _first;
    private List<byte[]>? _more;
    private int _holders = 1;

    /// <summary>Rents an uncleared buffer of at least the given size. The start of the array is aligned to 8 bytes.</summary>
    public byte[] Rent(int bytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(bytes);
        if (_first is null)
            _first = buffer;
        else
            (_more ??= []).Add(buffer);
        return buffer;
    }

    /// <summary>Replaces a buffer rented here with a larger one that starts with the same content. The old buffer must no longer be read.</summary>
    public byte[] Grow(byte[] buffer, int used, int bytes)
    {
        ArgumentNullException.ThrowIfNull(buffer);
        var larger = ArrayPool<byte>.Shared.Rent(
            Math.Max(bytes, (int)Math.Min(Array.MaxLength, buffer.Length * 2L))
        );
        buffer.AsSpan(0, used).CopyTo(larger);
        var place = _more?.LastIndexOf(buffer) ?? -1;
        if (ReferenceEquals(buffer, _first))
            _first = larger;
        else if (place >= 0)
            _more![place] = larger;
        else
            throw new ArgumentException(
                "The buffer was not rented from this pool.",
                nameof(buffer)
            );
        ArrayPool<byte>.Shared.Return(buffer);
        return larger;
    }

    /// <summary>Adds holders, each of which must release the memory once. Only a current holder may call this.</summary>
    /// <exception cref="ObjectDisposedException">All holders have already released the memory.</exception>
    public void Hold(int holders = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(holders);
        var before = Volatile.Read(ref _holders);
        while (true)
        {
            ObjectDisposedException.ThrowIf(before <= 0, this);
            var seen = Interlocked.CompareExchange(ref _holders, before + holders, before);
            if (seen == before)
                return;
            before = seen;
        }
    }

    /// <summary>Releases one holder's reference. The last release returns the memory to the pool.</summary>
    public void Release()
    {
        var left = Interlocked.Decrement(ref _holders);
        ObjectDisposedException.ThrowIf(left < 0, this);
        if (left > 0)
            return;
        if (_first is { } first)
            ArrayPool<byte>.Shared.Return(first);
        foreach (var buffer in _more ?? [])
            ArrayPool<byte>.Shared.Return(buffer);
        (_first, _more) = (null, null);
    }
}
