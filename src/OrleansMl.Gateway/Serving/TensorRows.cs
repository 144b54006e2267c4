using System.Buffers.Binary;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>A row-wise view of a batched tensor.</summary>
internal sealed class TensorRows
{
    private readonly InferenceTensor _tensor;

    // Row offsets for variable-length strings; null for fixed-size elements.
    private readonly int[]? _starts;

    public TensorRows(InferenceTensor tensor)
    {
        _tensor = tensor;
        Count = tensor.Shape.Count > 0 ? (int)tensor.Shape[0] : 1;
        if (tensor.Shape.Count == 0 || TensorElements.SizeOf(tensor.Datatype) is > 0)
            return;
        long perRow = 1;
        for (var i = 1; i < tensor.Shape.Count; i++)
            perRow *= tensor.Shape[i];
        _starts = new int[Count + 1];
        var data = tensor.Data.Span;
        var at = 0;
        for (var row = 0; row < Count; row++)
        {
            for (long i = 0; i < perRow; i++)
                at += sizeof(uint) + (int)BinaryPrimitives.ReadUInt32LittleEndian(data[at..]);
            _starts[row + 1] = at;
        }
    }

    public InferenceTensor Tensor => _tensor;

    /// <summary>The number of rows; 1 for a scalar.</summary>
    public int Count { get; }

    public TensorCursor this[int row]
    {
        get
        {
            var data = _tensor.Data.Span;
            if (_tensor.Shape.Count == 0)
                return new TensorCursor(data, _tensor.Datatype, _tensor.Name);
            if (_starts is not null)
                return new TensorCursor(
                    data[_starts[row].._starts[row + 1]],
                    _tensor.Datatype,
                    _tensor.Name
                );
            var bytes = data.Length / Count;
            return new TensorCursor(data.Slice(row * bytes, bytes), _tensor.Datatype, _tensor.Name);
        }
    }

    /// <summary>The whole tensor, for unbatched outputs.</summary>
    public TensorCursor All => new(_tensor);
}
