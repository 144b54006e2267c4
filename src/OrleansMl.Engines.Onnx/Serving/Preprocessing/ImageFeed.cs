using System.Numerics.Tensors;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Preprocessing;

namespace OrleansMl.Engines.Onnx.Serving.Preprocessing;

/// <summary>Fills a graph's pixel input from image files.</summary>
internal sealed class ImageFeed(ImageInput input, IReadOnlyDictionary<string, NodeMetadata> graph)
{
    private readonly string _datatype = OnnxDatatypes.NameOf(graph[input.Tensor].ElementDataType)!;

    public string Name => input.Name;

    /// <summary>The number of values in one decoded image.</summary>
    public int Length => input.Resize.Length();

    /// <summary>Names one of a request's files in an error.</summary>
    public string NameOf(int row, int rows) =>
        rows == 1 ? $"the input '{Name}'" : $"row {row + 1} of the input '{Name}'";

    public InferenceTensor Decode(
        IReadOnlyList<ReadOnlyMemory<byte>> files,
        int[] rows,
        TensorMemory memory
    )
    {
        var size = input.Resize;
        var data = memory.Rent(rows.Length * Length).AsMemory(0, rows.Length * Length);
        foreach (var (i, row) in rows.Index())
            ImageDecoder.Decode(
                files[row].Span,
                NameOf(row, files.Count),
                size,
                data.Span.Slice(i * Length, Length)
            );

        if (_datatype == "FP32")
        {
            var floats = memory
                .Rent(data.Length * sizeof(float))
                .AsMemory(0, data.Length * sizeof(float));
            TensorPrimitives.ConvertTruncating<byte, float>(
                data.Span,
                MemoryMarshal.Cast<byte, float>(floats.Span)
            );
            data = floats;
        }
        return new InferenceTensor
        {
            Name = input.Tensor,
            Datatype = _datatype,
            Shape = [rows.Length, size.Height, size.Width, size.Channels],
            Data = data,
        };
    }
}
