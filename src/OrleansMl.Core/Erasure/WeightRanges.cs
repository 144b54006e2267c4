using System.Buffers.Binary;
using System.Text.Json;
using OrleansMl.Core.Graphs.Ir;
using OrleansMl.Core.OnnxFiles;
using static OrleansMl.Core.Graphs.Ir.TensorProto.Types;

namespace OrleansMl.Core.Erasure;

/// <summary>Finds the numeric tensors of ONNX and safetensors files, which hold no text. Tensors of unsigned bytes may, and are not listed.</summary>
public static class WeightRanges
{
    private const int MinBytes = 1 << 10;
    private const int MaxHeaderBytes = 100_000_000;

    /// <summary>Returns the tensors' positions in ascending order; none for a damaged file or another format. Blocks.</summary>
    public static IReadOnlyList<(long Start, long End)> Find(Stream file)
    {
        Span<byte> head = stackalloc byte[sizeof(long) + 1];
        file.Position = 0;
        if (file.ReadAtLeast(head, head.Length, throwOnEndOfStream: false) < head.Length)
            return [];

        List<(long Start, long End)> ranges = [];
        try
        {
            var header = BinaryPrimitives.ReadInt64LittleEndian(head);
            if (head[^1] == '{' && header > 0 && header < Math.Min(MaxHeaderBytes, file.Length))
                AddSafetensors(file, (int)header, ranges);
            else if (head[0] == ModelProto.IrVersionFieldNumber << 3)
                ranges.AddRange(OnnxField.ModelOf(file).Tensors().SelectMany(FindNumbers));
        }
        catch (Exception error)
            when (error
                    is InvalidDataException
                        or EndOfStreamException
                        or JsonException
                        or InvalidOperationException
                        or FormatException
                        or IndexOutOfRangeException
                        or KeyNotFoundException
            )
        {
            return [];
        }

        ranges.RemoveAll(range =>
            range.Start < 0 || range.End > file.Length || range.End - range.Start < MinBytes
        );
        ranges.Sort();
        return ranges;
    }

    // The header is read without the product's reader, which rejects the element types that it cannot train.
    private static void AddSafetensors(Stream file, int headerBytes, List<(long, long)> ranges)
    {
        var json = new byte[headerBytes];
        file.Position = sizeof(long);
        file.ReadExactly(json);

        using var header = JsonDocument.Parse(json);
        foreach (var member in header.RootElement.EnumerateObject())
        {
            if (
                member.NameEquals("__metadata__")
                || member.Value.GetProperty("dtype").ValueEquals("U8")
            )
                continue;

            var offsets = member.Value.GetProperty("data_offsets");
            ranges.Add(
                (file.Position + offsets[0].GetInt64(), file.Position + offsets[1].GetInt64())
            );
        }
    }

    private static IEnumerable<(long, long)> FindNumbers(OnnxField source)
    {
        var tensor = new OnnxTensor(source);
        var mayBeText =
            (DataType)tensor.Type is DataType.Undefined or DataType.Uint8 or DataType.String;
        return tensor
            .Data.Where(data =>
                data.IsDelimited && !(mayBeText && data.Number == TensorProto.RawDataFieldNumber)
            )
            .Select(data => (data.Offset, data.End));
    }
}
