using static OrleansMl.Engines.Onnx.Tests.Serving.OnnxBytes;

namespace OrleansMl.Engines.Onnx.Tests.Serving.Acceleration;

/// <summary>Networks with seeded weights that are small enough for a software adapter. Each takes <c>x</c> and returns four scores.</summary>
internal static class SmallNetworks
{
    public const int Pixels = 64;
    public const int Tokens = 8;
    public const int Vocabulary = 50;

    private const int Width = 16;
    private const int Heads = 2;

    /// <summary>Two convolutions over a flattened image of 8 by 8 pixels.</summary>
    public static byte[] Cnn()
    {
        var random = new Random(1);
        var same = IntegersAttribute("pads", 1, 1, 1, 1);
        return Model(
            Graph(
                Input("x", Float, "batch", Pixels),
                Output("scores", Float, "batch", 4),
                Integers("image_shape", -1, 1, 8, 8),
                Weights(random, "w1", 4, 1, 3, 3),
                Weights(random, "b1", 4),
                Weights(random, "w2", 8, 4, 3, 3),
                Weights(random, "head", 8, 4),
                Node("Reshape", ["x", "image_shape"], ["image"]),
                Node("Conv", ["image", "w1", "b1"], ["c1"], same),
                Node("Relu", ["c1"], ["r1"]),
                Node(
                    "MaxPool",
                    ["r1"],
                    ["p1"],
                    IntegersAttribute("kernel_shape", 2, 2),
                    IntegersAttribute("strides", 2, 2)
                ),
                Node("Conv", ["p1", "w2"], ["c2"], same),
                Node("GlobalAveragePool", ["c2"], ["p2"]),
                Node("Flatten", ["p2"], ["features"]),
                Node("Gemm", ["features", "head"], ["scores"])
            )
        );
    }

    /// <summary>One encoder layer with two attention heads, over token IDs.</summary>
    public static byte[] Transformer()
    {
        var random = new Random(2);
        return Model(
            Graph(
                Input("x", OnnxBytes.Int64, "batch", Tokens),
                Output("scores", Float, "batch", 4),
                Integers("split", -1, Tokens, Heads, Width / Heads),
                Integers("merge", -1, Tokens, Width),
                Weights(random, "words", Vocabulary, Width),
                Weights(random, "positions", Tokens, Width),
                Weights(random, "gain", Width),
                Weights(random, "up", Width, 2 * Width),
                Weights(random, "down", 2 * Width, Width),
                Weights(random, "head", Width, 4),
                Node("Gather", ["words", "x"], ["embedded"]),
                Node("Add", ["embedded", "positions"], ["h"]),
                Projection(random, "q", 0, 2, 1, 3),
                Projection(random, "k", 0, 2, 3, 1),
                Projection(random, "v", 0, 2, 1, 3),
                Node("MatMul", ["q", "k"], ["logits"]),
                Node("Softmax", ["logits"], ["attention"]),
                Node("MatMul", ["attention", "v"], ["heads"]),
                Node("Transpose", ["heads"], ["tokens"], IntegersAttribute("perm", 0, 2, 1, 3)),
                Node("Reshape", ["tokens", "merge"], ["mixed"]),
                Node("Add", ["h", "mixed"], ["residual"]),
                Node("LayerNormalization", ["residual", "gain"], ["normal"]),
                Node("MatMul", ["normal", "up"], ["wide"]),
                Node("Erf", ["wide"], ["active"]),
                Node("MatMul", ["active", "down"], ["narrow"]),
                Node("Add", ["normal", "narrow"], ["encoded"]),
                Node(
                    "ReduceMean",
                    ["encoded"],
                    ["pooled"],
                    IntegersAttribute("axes", 1),
                    IntegerAttribute("keepdims", 0)
                ),
                Node("MatMul", ["pooled", "head"], ["scores"])
            )
        );
    }

    private static byte[] Projection(Random random, string name, params long[] order) =>
        [
            .. Weights(random, $"{name}_weights", Width, Width),
            .. Node("MatMul", ["h", $"{name}_weights"], [$"{name}_flat"]),
            .. Node("Reshape", [$"{name}_flat", "split"], [$"{name}_heads"]),
            .. Node("Transpose", [$"{name}_heads"], [name], IntegersAttribute("perm", order)),
        ];

    private static byte[] Integers(string name, params long[] values) =>
        Constant(
            name,
            OnnxBytes.Int64,
            [values.Length],
            [.. values.SelectMany(value => Raw(value))]
        );

    private static byte[] Weights(Random random, string name, params long[] shape)
    {
        var values = new float[shape.Aggregate((product, size) => product * size)];
        for (var i = 0; i < values.Length; i++)
            values[i] = random.NextSingle() - 0.5f;
        return Constant(name, Float, shape, Raw(values));
    }
}
