using System.Runtime.InteropServices;
using OrleansMl.Core.Graphs;
using static OrleansMl.Engines.Onnx.Tests.Serving.OnnxBytes;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

// Graphs of the real exporters are in tests/python/test_pytorch.py.
public sealed partial class OnnxInferenceEngineTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_batch_size_that_was_folded_into_constants_becomes_dynamic(int size)
    {
        // Like attention, the graph merges the batch with another axis; like a ViT, it prepends a token to each row.
        var read = Import(
            Model(
                Graph(
                    Node("Reshape", ["x", "merged"], ["halves"]),
                    Node("Concat", ["token", "halves"], ["joined"], IntegerAttribute("axis", 1)),
                    Node("Reshape", ["joined", "flat"], ["y"]),
                    Shape("merged", 2 * size, 1),
                    Shape("flat", size, 4),
                    Constant(
                        "token",
                        OnnxBytes.Float,
                        [2 * size, 1],
                        Raw([.. Enumerable.Range(0, 2 * size).Select(i => -1f - i % 2)])
                    ),
                    Input("x", OnnxBytes.Float, size, 2),
                    Output("y", OnnxBytes.Float, size, 4)
                )
            )
        );
        using var session = Engine().Load(read.Path, read.Measured!);

        var output = session.Run([Floats("x", [3, 2], 1, 2, 3, 4, 5, 6)], [])[0];

        Assert.Equal(
            [-1, 1, -2, 2, -1, 3, -2, 4, -1, 5, -2, 6],
            MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray()
        );
        Assert.False(read.Measured!.RowByRow);
        Assert.Equal([0, 4], session.Run([Floats("x", [0, 2])], [])[0].Shape);
        Assert.NotNull(read.OriginalPath);
        Assert.NotNull(
            new GraphIndex(OnnxModel.Read(() => File.OpenRead(read.Path)).Graph).InitializerOf(
                "token"
            )
        );
    }

    [Theory]
    [InlineData(1, "stays fixed at 1, so requests run one row at a time")]
    [InlineData(4, "stays fixed at 4.")]
    public void A_batch_whose_rows_interact_stays_fixed(int size, string effect)
    {
        var read = Import(
            Model(
                Graph(
                    Node("Softmax", ["x"], ["weights"], IntegerAttribute("axis", 0)),
                    Node("Mul", ["x", "weights"], ["y"]),
                    Input("x", OnnxBytes.Float, size, 2),
                    Output("y", OnnxBytes.Float, size, 2)
                )
            )
        );

        Assert.Null(read.OriginalPath);
        Assert.Contains(effect, Assert.Single(read.Notes), StringComparison.Ordinal);
        Assert.Contains("the output 'y' changed", read.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_rewritten_graph_with_open_lengths_runs_a_large_request_in_slices()
    {
        var read = Import(
            Model(
                Graph(
                    Node("Reshape", ["x", "column"], ["y"]),
                    Shape("column", 1, -1, 1),
                    Input("x", OnnxBytes.Float, 1, "length"),
                    Output("y", OnnxBytes.Float, 1, "length", 1)
                )
            )
        );
        using var session = Engine().Load(read.Path, read.Measured!);
        float[] values = [.. Enumerable.Range(0, 37 * 3).Select(i => (float)i)];

        var output = session.Run([Floats("x", [37, 3], values)], [])[0];

        Assert.Equal(
            "16",
            OnnxModel.Read(() => File.OpenRead(read.Path)).FindMetadata("orleansml.rows_per_run")
        );
        Assert.Equal([37, 3, 1], output.Shape);
        Assert.Equal(values, MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray());
    }

    private static byte[] Shape(string name, params long[] sizes) =>
        Constant(name, OnnxBytes.Int64, [sizes.Length], [.. sizes.SelectMany(size => Raw(size))]);
}
