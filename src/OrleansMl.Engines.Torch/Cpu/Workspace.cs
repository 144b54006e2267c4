using System.Runtime.InteropServices;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>Owns the native memory of a <see cref="CpuNetwork"/>. A vector loop may run past the end of an allocation by up to one vector.</summary>
/// <param name="maxBytes">The most that it allocates in total.</param>
internal sealed unsafe class Workspace(long maxBytes) : IDisposable
{
    private const int VectorBytes = 64;

    private readonly List<nint> _allocations = [];
    private long _bytes;

    /// <summary>Whether more was requested than it may allocate. Some addresses are null then, so nothing may run.</summary>
    public bool IsExhausted => _bytes > maxBytes;

    /// <summary>Allocates floats with undefined values.</summary>
    public float* Allocate(long count)
    {
        var bytes = (count * sizeof(float)) + VectorBytes;
        _bytes += bytes;
        if (IsExhausted)
            return null;

        var memory = NativeMemory.AlignedAlloc((nuint)bytes, VectorBytes);
        _allocations.Add((nint)memory);
        return (float*)memory;
    }

    /// <summary>Allocates zeros.</summary>
    public float* AllocateZeros(long count)
    {
        var memory = Allocate(count);
        if (memory is not null)
            NativeMemory.Clear(memory, (nuint)count * sizeof(float));
        return memory;
    }

    public void Dispose()
    {
        foreach (var allocation in _allocations)
            NativeMemory.AlignedFree((void*)allocation);
        _allocations.Clear();
    }
}
