using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace OrleansMl.Silo.Operations;

/// <summary>
/// A pool of large socket buffers. With ASP.NET Core's 4 KiB blocks, a 100 KB body takes 25 reads and their wake-ups, which cost more than the
/// copying. Returned blocks are retained up to a limit.
/// </summary>
internal sealed class TransportMemory : MemoryPool<byte>
{
    public const int BlockBytes = 32 * 1024;

    /// <summary>Maximum number of retained blocks (32 MiB in total). The rest are garbage collected.</summary>
    public const int MaxKept = 1024;

    private readonly ConcurrentQueue<Block> _free = new();
    private int _kept;
    private bool _isDisposed;

    /// <inheritdoc/>
    public override int MaxBufferSize => BlockBytes;

    /// <summary>The number of free blocks in the pool.</summary>
    public int Kept => Volatile.Read(ref _kept);

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (!_free.TryDequeue(out var block))
            return new Block(this);
        Interlocked.Decrement(ref _kept);
        block.IsRented = true;
        return block;
    }

    protected override void Dispose(bool disposing)
    {
        _isDisposed = true;
        _free.Clear();
    }

    private void Return(Block block)
    {
        if (_isDisposed)
            return;
        if (Interlocked.Increment(ref _kept) <= MaxKept)
            _free.Enqueue(block);
        else
            Interlocked.Decrement(ref _kept);
    }

    private sealed class Block(TransportMemory pool) : IMemoryOwner<byte>
    {
        // Permanently pinned, because the socket passes its address to the OS.
        private readonly Memory<byte> _memory = MemoryMarshal.CreateFromPinnedArray(
            GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true),
            0,
            BlockBytes
        );
        private int _isRented = 1;

        public bool IsRented
        {
            set => Volatile.Write(ref _isRented, value ? 1 : 0);
        }

        public Memory<byte> Memory => _memory;

        public void Dispose()
        {
            // Guard against a double return, which would give the block two owners.
            if (Interlocked.Exchange(ref _isRented, 0) == 1)
                pool.Return(this);
        }
    }
}
