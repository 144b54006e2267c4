using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Graphs.Ir;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

/// <summary>Reads the tensors of ONNX's own tests.</summary>
internal static class TensorFiles
{
    private static readonly Dictionary<int, string> Types = new()
    {
        [1] = "FP32",
        [2] = "UINT8",
        [3] = "INT8",
        [4] = "UINT16",
        [5] = "INT16",
        [6] = "INT32",
        [7] = "INT64",
        [8] = "BYTES",
        [9] = "BOOL",
        [10] = "FP16",
        [11] = "FP64",
        [12] = "UINT32",
        [13] = "UINT64",
        [16] = "BF16",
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
        var proto = TensorProto.Parser.ParseFrom(file);
        var strings = proto.StringData.SelectMany(text =>
            BitConverter.GetBytes(text.Length).Concat(text)
        );
        return new InferenceTensor
        {
            Name = tensor.Name,
            // NumPy has no BF16: its bytes are written as UINT16.
            Datatype = tensor.Datatype == "BF16" ? "BF16" : Types[proto.DataType],
            Shape = [.. proto.Dims],
            Data = (byte[])[.. TensorProtos.InlineBytes(proto), .. strings],
        };
    }
}
