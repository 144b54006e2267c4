using System.Buffers;
using System.Runtime.InteropServices;

namespace OrleansMl.Updates.Codecs;

/// <summary>A zero-copy view of bytes as floats.</summary>
internal sealed class FloatMemory(ReadOnlyMemory<byte> bytes) : MemoryManager<float>
{
    public override Span<float> GetSpan() =>
        MemoryMarshal.Cast<byte, float>(MemoryMarshal.AsMemory(bytes).Span);

    public override MemoryHandle Pin(int elementIndex = 0) =>
        bytes[(elementIndex * sizeof(float))..].Pin();

    public override void Unpin() { }

    protected override void Dispose(bool disposing) { }
}
