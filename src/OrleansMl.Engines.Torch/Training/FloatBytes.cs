using System.Buffers;
using System.Runtime.InteropServices;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>Views floats as bytes, so that writing a file does not need another copy of a model.</summary>
internal sealed class FloatBytes(ReadOnlyMemory<float> values) : MemoryManager<byte>
{
    /// <summary>Returns an array for a safetensors file that shares the values.</summary>
    public static SafetensorsTensor TensorOf(
        string name,
        IReadOnlyList<long> shape,
        ReadOnlyMemory<float> values
    ) => new(name, SafetensorsType.F32, shape, new FloatBytes(values).Memory);

    public override Span<byte> GetSpan() =>
        MemoryMarshal.AsBytes(MemoryMarshal.AsMemory(values).Span);

    public override MemoryHandle Pin(int elementIndex = 0) =>
        values[(elementIndex / sizeof(float))..].Pin();

    public override void Unpin() { }

    protected override void Dispose(bool disposing) { }
}
