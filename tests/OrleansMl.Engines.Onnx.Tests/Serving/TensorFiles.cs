using System.Buffers.Binary;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Protobuf;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>Reads the tensors of ONNX's own tests.</summary>
internal static class TensorFiles
{
    private static readonly Dictionary<ulong, (string Datatype, int Size)> Types = new()
    {
        [1] = ("FP32", 4),
        [2] = ("UINT8", 1),
        [3] = ("INT8", 1),
        [4] = ("UINT16", 2),
        [5] = ("INT16", 2),
        [6] = ("INT32", 4),
        [7] = ("INT64", 8),
        [8] = ("BYTES", 0),
        [9] = ("BOOL", 1),
        [10] = ("FP16", 2),
        [11] = ("FP64", 8),
        [12] = ("UINT32", 4),
        [13] = ("UINT64", 8),
        [16] = ("BF16", 2),
    };

    /// <summary>Reads a dataset's tensors (<c>input_0.pb</c>, <c>input_1.pb</c>, …) and gives them the model's names.</summary>
    public static List<InferenceTensor> Read(
        string folder,
        string kind,
        IReadOnlyList<TensorSignature> tensors
    ) =>
        [
            .. tensors
                .Select((tensor, i) => (tensor, Path: Path.Combine(folder, $"{kind}_{i}.pb")))
                .Where(file => File.Exists(file.Path))
                .Select(file => Read(file.tensor, File.ReadAllBytes(file.Path))),
        ];

    private static InferenceTensor Read(TensorSignature tensor, byte[] file)
    {
        var shape = new List<long>();
        var numbers = new List<long>();
        var data = new List<byte>();
        var type = 0UL;
        Span<byte> length = stackalloc byte[sizeof(uint)];
        var fields = new ProtobufReader(file);
        while (fields.Read())
        {
            switch (fields.Field)
            {
                case OnnxFields.TensorDimensions:
                    fields.AddTo(shape, int.MaxValue);
                    break;
                case OnnxFields.TensorType:
                    type = fields.Number;
                    break;
                // Packed numbers of their own size, and bytes as they are.
                case 4 or 10 or OnnxFields.TensorRawData:
                    data.AddRange(fields.Content);
                    break;
                case 5 or 7 or 11:
                    fields.AddTo(numbers, int.MaxValue);
                    break;
                case 6:
                    BinaryPrimitives.WriteUInt32LittleEndian(length, (uint)fields.Content.Length);
                    data.AddRange(length);
                    data.AddRange(fields.Content);
                    break;
            }
        }
        var (datatype, size) = Types[type];
        foreach (var number in numbers)
            data.AddRange(BitConverter.GetBytes(number).AsSpan(0, size));
        return new InferenceTensor
        {
            Name = tensor.Name,
            // NumPy has no BF16: its bytes are written as UINT16.
            Datatype = tensor.Datatype == "BF16" ? "BF16" : datatype,
            Shape = shape,
            Data = data.ToArray(),
        };
    }
}
