using System.Buffers;

namespace OrleansMl.Federated.Updates;

/// <summary>An update's bytes in pooled memory, released on disposal.</summary>
internal sealed class UpdateBuffer(byte[] rented, int bytes, Action<UpdateBuffer> released)
    : IDisposable
{
    private int _released;

    /// <summary>The bytes. Not to be used after <see cref="Dispose"/>.</summary>
    public ReadOnlyMemory<byte> Memory => rented.AsMemory(0, bytes);

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _released, 1) != 0)
            return;
        released(this);
        ArrayPool<byte>.Shared.Return(rented);
    }
}
