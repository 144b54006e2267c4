using System.Runtime.InteropServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Tensors;
using static OrleansMl.Engines.Onnx.Tests.Serving.OnnxBytes;

namespace OrleansMl.Engines.Onnx.Tests.Serving;

// Graphs with the traits that converters' default settings produce.
public sealed class ConvertedModelTests : OnnxEngineTestBase
{
    [Fact]
    public void A_ZipMap_becomes_a_tensor_in_the_order_of_the_graphs_classes_and_is_batched()
    {
        var read = Import(LinearClassifier("SOFTMAX"));
        using var session = Engine().Load(read.Path, read.Measured!);

        var outputs = session.Run([Floats("x", [2, 2], MathF.Log(3), 0, 0, MathF.Log(4))], []);

        Assert.Equal(["spam", "ham"], session.Signature.ClassLabels);
        Assert.Equal(
            ("label", "scores"),
            (session.Signature.LabelOutput, session.Signature.ProbabilitiesOutput)
        );
        Assert.Equal(
            [0.75, 0.25, 0.2, 0.8],
            TensorValues.Numbers(outputs[1]).Select(p => Math.Round(p, 5))
        );
        Assert.Equal(LinearClassifier("SOFTMAX"), File.ReadAllBytes(read.OriginalPath!));
        Assert.Contains(
            "same outputs as the original for",
            read.Notes[^1],
            StringComparison.Ordinal
        );
        // The file declares one label for any number of rows, as LightGBM's converter does.
        Assert.Null(BatchSafetyCheck.Run(session, read.Facts));
    }

    [Fact]
    public void Margins_are_not_taken_for_probabilities()
    {
        var signature = Import(LinearClassifier("NONE")).Measured!;

        Assert.Equal(("label", null), (signature.LabelOutput, signature.ProbabilitiesOutput));
    }

    [Fact]
    public void A_ZipMap_of_doubles_is_served_although_the_original_cannot_be_loaded()
    {
        var read = Import(
            MlModel(
                Graph(
                    Node("Softmax", ["x"], ["p"]),
                    Node(
                        "ZipMap",
                        ["p"],
                        ["scores"],
                        MlDomain,
                        IntegersAttribute("classlabels_int64s", 7, -1)
                    ),
                    Input("x", OnnxBytes.Double, "", 2),
                    DictionariesOutput("scores", OnnxBytes.Int64, OnnxBytes.Double)
                )
            )
        );

        Assert.Equal(["7", "-1"], read.Measured!.ClassLabels);
        Assert.Equal("FP32", read.Measured.Outputs[0].Datatype);
        Assert.Contains("same outputs as the original", read.Notes[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_locale_that_is_not_installed_is_replaced_by_one_that_lowers_all_letters()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Locales are replaced only on Linux.");
        var read = Import(
            Model(
                Graph(
                    Node(
                        "StringNormalizer",
                        ["text"],
                        ["lower"],
                        StringAttribute("case_change_action", "LOWER"),
                        StringAttribute("locale", "xx_XX.UTF-8")
                    ),
                    Input("text", Text, ""),
                    Output("lower", Text, "")
                )
            )
        );
        using var session = Engine().Load(read.Path, read.Measured!);
        var text = new InferenceTensor
        {
            Name = "text",
            Datatype = "BYTES",
            Shape = [1],
            Data = TensorValues.OfTexts("ÉTÉ Да"),
        };

        Assert.Equal(TensorValues.OfTexts("été да"), session.Run([text], [])[0].Data.ToArray());
    }

    [Fact]
    public void A_fixed_batch_of_one_is_run_row_by_row()
    {
        // The mean over the first dimension would mix rows that were run together.
        var read = Import(
            Model(
                Graph(
                    Node("ReduceMean", ["x"], ["y"], IntegersAttribute("axes", 0)),
                    Input("x", OnnxBytes.Float, 1, 2),
                    Output("y", OnnxBytes.Float, 1, 2)
                )
            )
        );
        using var session = Engine().Load(read.Path, read.Measured!);

        var output = session.Run([Floats("x", [3, 2], 1, 2, 3, 4, 5, 6)], [])[0];

        Assert.Equal([3, 2], output.Shape);
        Assert.Equal(
            [1, 2, 3, 4, 5, 6],
            MemoryMarshal.Cast<byte, float>(output.Data.Span).ToArray()
        );
        Assert.Equal([0, 2], session.Run([Floats("x", [0, 2])], [])[0].Shape);
        Assert.Null(read.OriginalPath);
    }

    [Fact]
    public void Rows_that_depend_on_each_other_are_not_batched_under_an_unnamed_dimension_either()
    {
        using var session = Load(
            Model(
                Graph(
                    Node("Softmax", ["x"], ["y"], IntegerAttribute("axis", 0)),
                    Input("x", OnnxBytes.Float, "", 3),
                    Output("y", OnnxBytes.Float, "", 3)
                )
            )
        );

        Assert.Contains(
            "depends on the other requests",
            BatchSafetyCheck.Run(session),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void An_Imputer_of_doubles_is_rejected_with_the_Python_that_fixes_it()
    {
        var model = MlModel(
            Graph(
                Node("Imputer", ["x"], ["y"], MlDomain, FloatsAttribute("imputed_value_floats", 0)),
                Input("x", OnnxBytes.Double, "", 1),
                Output("y", OnnxBytes.Double, "", 1)
            )
        );

        var error = Assert.Throws<InvalidInputException>(() => Import(model));

        Assert.Contains(
            "to_onnx(model, X[:1].astype(\"float32\"))",
            error.Message,
            StringComparison.Ordinal
        );
    }

    private static byte[] LinearClassifier(string transform)
    {
        var classes = StringsAttribute("classlabels_strings", "spam", "ham");
        return MlModel(
            Graph(
                Node(
                    "LinearClassifier",
                    ["x"],
                    ["label", "p"],
                    MlDomain,
                    classes,
                    FloatsAttribute("coefficients", 1, 0, 0, 1),
                    FloatsAttribute("intercepts", 0, 0),
                    StringAttribute("post_transform", transform)
                ),
                Node("ZipMap", ["p"], ["scores"], MlDomain, classes),
                Input("x", OnnxBytes.Float, "", 2),
                Output("label", Text, 1),
                DictionariesOutput("scores", Text, OnnxBytes.Float)
            )
        );
    }
}
