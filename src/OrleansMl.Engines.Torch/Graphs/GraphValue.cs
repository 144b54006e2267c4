using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using TorchSharp;
using static TorchSharp.torch;

namespace OrleansMl.Engines.Torch.Graphs;

/// <summary>
/// A tensor or a sequence of tensors that flows along an edge of a graph. It has its own references, outside any dispose scope.
/// Shapes and small constants are on the host, and are copied to the device once, when an operator there first needs them.
/// </summary>
internal sealed class GraphValue : IDisposable
{
    private readonly Tensor[] _tensors;
    private readonly bool _isSequence;
    private Tensor? _onDevice;
    private long[]? _integers;

    public GraphValue(Tensor tensor)
        : this([tensor], isSequence: false) { }

    private GraphValue(IEnumerable<Tensor> tensors, bool isSequence)
    {
        _tensors = [.. tensors.Select(tensor => tensor.alias().DetachFromDisposeScope())];
        _isSequence = isSequence;
        IsOnHost = Array.TrueForAll(_tensors, tensor => tensor.device_type is DeviceType.CPU);
    }

    /// <summary>Whether the elements can be read without waiting for a device.</summary>
    public bool IsOnHost { get; }

    /// <summary>Whether the caller owns and updates the tensor.</summary>
    public bool IsParameter { get; init; }

    /// <summary>The tensor, wherever it is.</summary>
    public Tensor Tensor =>
        _isSequence
            ? throw new InvalidInputException("Expected a tensor, but got a sequence.")
            : _tensors[0];

    /// <summary>The tensor's shape, which is read once. Do not change the array.</summary>
    public long[] Shape => field ??= Tensor.Sizes();

    /// <summary>The elements of a sequence, or the tensor alone.</summary>
    public IReadOnlyList<Tensor> Items => _tensors;

    /// <summary>Creates a sequence.</summary>
    public static GraphValue Sequence(IEnumerable<Tensor> items) => new(items, isSequence: true);

    /// <summary>Returns another reference to the same tensors, which is disposed separately.</summary>
    public GraphValue Share() => new(_tensors, _isSequence) { IsParameter = IsParameter };

    /// <summary>Returns the same elements without their history. They collect a gradient if this value needs one.</summary>
    public GraphValue ToLeaf()
    {
        using var scope = NewDisposeScope();
        return new(_tensors.Select(x => x.detach().requires_grad_(x.requires_grad)), _isSequence)
        {
            IsParameter = IsParameter,
        };
    }

    /// <summary>Returns the tensor on a device. The value owns the result.</summary>
    public Tensor On(Device device) =>
        !IsOnHost || device.type is DeviceType.CPU
            ? Tensor
            : _onDevice ??= Tensor.to(device, non_blocking: true).DetachFromDisposeScope();

    /// <summary>Returns the elements as integers. Do not change the array.</summary>
    public long[] ToIntegers() => _integers ??= Read<long>(ScalarType.Int64);

    /// <summary>Returns the elements as floating-point numbers.</summary>
    public double[] ToNumbers() => Read<double>(ScalarType.Float64);

    public void Dispose()
    {
        _onDevice?.Dispose();
        foreach (var tensor in _tensors)
            tensor.Dispose();
    }

    private T[] Read<T>(ScalarType type)
        where T : struct
    {
        using var scope = NewDisposeScope();
        return Tensor.numel() == 0
            ? []
            : MemoryMarshal
                .Cast<byte, T>(Tensor.detach().cpu().to(type).contiguous().bytes)
                .ToArray();
    }
}
