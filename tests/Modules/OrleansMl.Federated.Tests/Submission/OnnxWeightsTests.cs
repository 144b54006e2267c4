using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Federated.Submission;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Submission;

/// <summary>Files written here field by field, as onnx.proto numbers them.</summary>
public sealed class OnnxWeightsTests : IDisposable
{
    private static readonly ParameterSpec[] Parameters =
    [
        new("layer.weight", [2, 3], true),
        new("layer.bias", [2], true),
    ];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-onnx-");

    private string Model => Path.Combine(_folder.FullName, "model.onnx");

    private string Weights => Path.Combine(_folder.FullName, "weights.safetensors");

    private string Result => Path.Combine(_folder.FullName, "result.onnx");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(9, true)]
    [InlineData(4, false)]
    public void Only_the_named_weights_change_whether_raw_or_packed(int data, bool packedDims)
    {
        byte[] File(float[] weight, float[] bias) =>
            Onnx(
                Tensor("constant_0", [1], [7], data, packedDims),
                Tensor("layer.weight", [2, 3], weight, data, packedDims),
                Tensor("layer.bias", [2], bias, data, packedDims)
            );
        System.IO.File.WriteAllBytes(Model, File([1, 2, 3, 4, 5, 6], [7, 8]));
        WriteWeights([6, 5, 4, 3, 2, 1], [-1, -2]);
        OnnxWeights.Write(Model, Weights, Parameters, Result);
        Assert.Equal(File([6, 5, 4, 3, 2, 1], [-1, -2]), System.IO.File.ReadAllBytes(Result));
        Assert.Equal(File([1, 2, 3, 4, 5, 6], [7, 8]), System.IO.File.ReadAllBytes(Model));
    }

    [Fact]
    public void A_parameter_that_the_graph_lacks_is_named()
    {
        File.WriteAllBytes(Model, Onnx(Tensor("layer.weight", [2, 3], new float[6], 9, false)));
        var error = Assert.Throws<InvalidDataException>(() => OnnxWeights.Find(Model, Parameters));
        Assert.Contains("'layer.bias'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_transposed_constant_is_rejected()
    {
        File.WriteAllBytes(
            Model,
            Onnx(
                Tensor("layer.weight", [3, 2], new float[6], 9, false),
                Tensor("layer.bias", [2], new float[2], 9, false)
            )
        );
        var error = Assert.Throws<InvalidDataException>(() => OnnxWeights.Find(Model, Parameters));
        Assert.Contains("[3, 2]", error.Message, StringComparison.Ordinal);
        Assert.Contains("[2, 3]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_truncated_anywhere_is_rejected_and_not_misread()
    {
        var bytes = Onnx(
            Tensor("layer.weight", [2, 3], new float[6], 9, false),
            Tensor("layer.bias", [2], new float[2], 9, false)
        );
        for (var length = 0; length < bytes.Length; length++)
        {
            File.WriteAllBytes(Model, bytes[..length]);
            Assert.Throws<InvalidDataException>(() => OnnxWeights.Find(Model, Parameters));
        }
    }

    private void WriteWeights(float[] weight, float[] bias) =>
        new SafetensorsFile([
            SafetensorsTensor.Of("layer.bias", [2], bias),
            SafetensorsTensor.Of("layer.weight", [2, 3], weight),
        ]).Write(Weights);

    /// <summary>ir_version, producer_name, then the graph: a node, the constants, its name.</summary>
    private static byte[] Onnx(params byte[][] tensors) =>
        [
            .. Varint(1, 8),
            .. Bytes(2, "test"u8),
            .. Bytes(
                7,
                [
                    .. Bytes(1, Bytes(4, "Gemm"u8)),
                    .. tensors.SelectMany(t => Bytes(5, t)),
                    .. Bytes(2, "graph"u8),
                ]
            ),
        ];

    private static byte[] Tensor(
        string name,
        long[] dims,
        float[] values,
        int data,
        bool packedDims
    ) =>
        [
            .. packedDims
                ? Bytes(1, dims.SelectMany(d => Number((ulong)d)).ToArray())
                : dims.SelectMany(d => Varint(1, (ulong)d)),
            .. Varint(2, 1),
            .. Bytes(data, MemoryMarshal.AsBytes(values.AsSpan())),
            .. Bytes(8, Encoding.UTF8.GetBytes(name)),
        ];

    private static byte[] Bytes(int field, ReadOnlySpan<byte> value) =>
        [.. Number(((ulong)field << 3) | 2), .. Number((ulong)value.Length), .. value];

    private static byte[] Varint(int field, ulong value) =>
        [.. Number((ulong)field << 3), .. Number(value)];

    private static byte[] Number(ulong value)
    {
        var bytes = new List<byte>();
        for (; value >= 0x80; value >>= 7)
            bytes.Add((byte)(value | 0x80));
        bytes.Add((byte)value);
        return [.. bytes];
    }
}
