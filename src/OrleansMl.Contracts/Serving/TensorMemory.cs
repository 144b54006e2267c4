using System.Buffers;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// Pooled memory for tensors. The memory returns to its pool once all references to it have been released. Failing to release the
/// memory is safe, because the garbage collector then reclaims it. Reading the memory after releasing it is unsafe, because the pool
/// may have reused it for other tensors. Only one thread at a time may call <see cref="Rent"/>, but any thread may call
/// <see cref="Hold"/> and <see cref="Release"/>.
/// </summary>
public sealed class TensorMemory
{
    private byte[]? _first;
    private List<byte[]>? _more;
    private int _holders = 1;

    /// <summary>
    /// Rents a buffer of at least the given size, without clearing its previous contents. The start of the array is aligned to 8
    /// bytes.
    /// </summary>
    public byte[] Rent(int bytes)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(bytes);
        if (_first is null)
            _first = buffer;
        else
            (_more ??= []).Add(buffer);
        return buffer;
    }

    /// <summary>
    /// Replaces a buffer rented from this instance with a larger buffer that starts with the same content. Do not read the old buffer
    /// after calling <c>Grow</c>.
    /// </summary>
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

    /// <summary>
    /// Adds references to the memory, each of which must be released once. Only code that already holds a reference may call this
    /// method.
    /// </summary>
    /// <exception cref="ObjectDisposedException">All references to the memory have already been released.</exception>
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

    /// <summary>Releases one reference to the memory. Releasing the last reference returns the memory to the pool.</summary>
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
        _first = null;
        _more = null;
    }
}
