using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Cpu;

/// <summary>Floats in native memory that something else owns. Unlike a span, it can be stored. The default is empty.</summary>
internal readonly unsafe struct FloatBuffer(float* data, int length)
{
    public float* Data => data;

    public Span<float> Span => new(data, length);

    public bool IsEmpty => length == 0;

    /// <summary>Views a contiguous float tensor on the CPU, for as long as the tensor lives.</summary>
    public static FloatBuffer Of(torch.Tensor tensor)
    {
        var values = MemoryMarshal.Cast<byte, float>(tensor.bytes);
        return new((float*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(values)), values.Length);
    }
}
