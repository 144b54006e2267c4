using OrleansMl.Engines.Torch.Graphs.Memory;
using OrleansMl.Engines.Torch.Tests.Acceleration;
using TorchSharp;
using static OrleansMl.Engines.Torch.Tests.Graphs.ExportedCase;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

/// <summary>Compares the interpreter with PyTorch on real exports. <c>OML_TEST_FULL_SIZE=1</c> selects the published sizes.</summary>
[Collection<ExportedCasesUsers>]
public sealed class PyTorchParityTests(ExportedCases cases)
{
    private const double Tolerance = 1e-3;

    public static TheoryData<string> Cases =>
        [
            .. ExportedCases.Names.Where(name =>
                !name.StartsWith("shared", StringComparison.Ordinal)
            ),
        ];

    [Theory]
    [MemberData(nameof(Cases))]
    public void Outputs_parameters_and_gradients_are_those_of_the_module(string name)
    {
        using var network = new ExportedCase(cases.FolderOf(name), torch.CPU);
        var weights = network
            .Graph.Parameters.Where(parameter => parameter.StatisticOf is null)
            .ToList();

        Assert.Null(network.Graph.FindObstacle());
        AssertParity(network);
        Assert.Empty(weights.Select(weight => weight.Name).Except(network.Gradients.Keys));
        Assert.All(weights, weight =>
        {
            // A tied embedding table has two names.
            var origin = weight.Name.EndsWith("lm_head.weight", StringComparison.Ordinal)
                ? weight.Name
                : network.Recorded.FindMetadata(weight.Name)!;
            Assert.StartsWith(
                origin[..(origin.LastIndexOf('.') + 1)],
                weight.Path,
                StringComparison.Ordinal
            );
        });
    }

    [Theory]
    [InlineData("shared/script/17")]
    [InlineData("shared/dynamo/20")]
    public void Tied_weights_stay_tied_and_merged_ones_are_separated(string name)
    {
        using var network = new ExportedCase(cases.FolderOf(name), torch.CPU);
        var parameters = network.Graph.Parameters;

        Assert.InRange(Error(network.Differentiate(), network.Expected["output"]), 0, Tolerance);
        Assert.True(
            network.Recorded.FindMetadata("elements")
                == $"{parameters.Sum(parameter => parameter.Elements())}",
            string.Join(
                '\n',
                parameters.Select(parameter =>
                    $"{parameter.Name} {parameter.Path} {parameter.Elements()}"
                )
            )
        );
        Assert.Equal(ElementsIn("copies.layers.0."), ElementsIn("copies.layers.1."));
        Assert.All(
            parameters.Where(parameter =>
                !parameter.Path.StartsWith("copies.", StringComparison.Ordinal)
            ),
            tied =>
                Assert.InRange(
                    Error(network.Parameters[tied.Name].grad!, network.Gradients[tied.Name]),
                    0,
                    Tolerance
                )
        );

        long ElementsIn(string prefix) =>
            parameters
                .Where(parameter => parameter.Path.StartsWith(prefix, StringComparison.Ordinal))
                .Sum(parameter => parameter.Elements());
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void No_tensor_is_left_on_the_CPU(string name)
    {
        using var network = new ExportedCase(cases.FolderOf(name), StrictAccelerator.Open());

        AssertParity(network);
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Mixed_precision_changes_only_training_passes_and_those_only_slightly(string name)
    {
        using var full = new ExportedCase(cases.FolderOf(name), torch.CPU);
        using var mixed = new ExportedCase(cases.FolderOf(name), torch.CPU, mixedPrecision: true);

        var (expected, actual) = (Train(full), Train(mixed));

        Assert.Equal(torch.ScalarType.Float32, actual.dtype);
        Assert.InRange(Error(actual, expected), 1e-6, 0.15);
        Assert.All(mixed.Parameters.Values.Where(weight => weight.requires_grad), weight =>
            Assert.True(double.IsFinite(Norm(weight.grad!)))
        );
        Assert.InRange(
            Error(
                mixed.Compiled.Run(mixed.Inputs, training: false)[0],
                full.Compiled.Run(full.Inputs, training: false)[0].detach()
            ),
            0,
            mixed.Graph.Parameters.Any(parameter => parameter.StatisticOf is not null) ? 0.15 : 0
        );

        static torch.Tensor Train(ExportedCase network)
        {
            torch.manual_seed(1);
            return network.Differentiate(training: true).detach();
        }
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public void Recomputed_segments_give_the_same_gradients(string name)
    {
        var recomputation = new Recomputation();
        using var kept = new ExportedCase(cases.FolderOf(name), torch.CPU);
        using var cut = new ExportedCase(
            cases.FolderOf(name),
            torch.CPU,
            memory: new() { Recomputation = recomputation }
        );
        using var open = recomputation.Open();

        torch.manual_seed(1);
        var expected = kept.Differentiate(training: true).detach();
        torch.manual_seed(1);
        var actual = cut.Differentiate(training: true);
        recomputation.Backward();

        Assert.InRange(Error(actual, expected), 0, 1e-6);
        AssertSameGradients(kept, cut);
    }

    [Theory]
    [InlineData("bert/script/14")]
    [InlineData("bert/dynamo/20")]
    [InlineData("gpt2/script/17")]
    [InlineData("llama/dynamo/20")]
    public void Texts_of_different_lengths_that_run_together_give_the_results_of_separate_passes(
        string name
    )
    {
        using var separate = new ExportedCase(cases.FolderOf(name), torch.CPU);
        using var together = new ExportedCase(cases.FolderOf(name), torch.CPU);
        torch.Tensor[][] parts = [Cut(0, 1, 9), Cut(1, 2, 4), Cut(1, 1, 6)];

        var expected = parts
            .Select(part => separate.Compiled.Run(part, training: false)[0])
            .ToList();
        var actual = together
            .Compiled.RunParts(parts, training: false)
            .Select(outputs => outputs[0])
            .ToList();
        foreach (var outputs in new[] { expected, actual })
            outputs
                .Select(output => output.sin().sum())
                .Aggregate((sum, next) => sum + next)
                .backward();

        Assert.All(actual.Zip(expected), pair =>
            Assert.InRange(Error(pair.First, pair.Second.detach()), 0, 1e-5)
        );
        AssertSameGradients(separate, together);

        torch.Tensor[] Cut(int first, int rows, int length) =>
            [.. separate.Inputs.Select(input => input.narrow(0, first, rows).narrow(1, 0, length))];
    }

    [Theory]
    [InlineData(
        "bert/script/14",
        "FusedAttention FusedGelu FusedLayerNormalization FusedLinear",
        "Softmax Erf ReduceMean MatMul"
    )]
    [InlineData("bert/dynamo/20", "FusedAttention FusedLinear", "Softmax MatMul")]
    [InlineData("vit/script/17", "FusedAttention FusedGelu", "Softmax Erf")]
    [InlineData("vit/dynamo/20", "FusedAttention", "Softmax")]
    [InlineData("gpt2/script/17", "FusedAttention FusedGelu", "Softmax Tanh")]
    [InlineData("llama/dynamo/20", "FusedAttention FusedSilu", "Softmax Sigmoid")]
    [InlineData("convnext/script/12", "FusedLayerNormalization FusedGelu", "ReduceMean Erf")]
    public void Exported_patterns_are_fused(string name, string fused, string replaced)
    {
        using var network = new ExportedCase(cases.FolderOf(name), torch.CPU);

        Assert.Empty(fused.Split(' ').Except(network.Compiled.Operations));
        Assert.Empty(replaced.Split(' ').Intersect(network.Compiled.Operations));
    }

    private static void AssertSameGradients(ExportedCase expected, ExportedCase actual)
    {
        var weights = expected.Parameters.Where(weight => weight.Value.requires_grad).ToList();
        var minNorm = 1e-3 * weights.Max(weight => Norm(weight.Value.grad!));
        Assert.All(weights, weight =>
            Assert.InRange(
                Error(actual.Parameters[weight.Key].grad!, weight.Value.grad!, minNorm),
                0,
                Tolerance
            )
        );
    }

    private static void AssertParity(ExportedCase network)
    {
        // A pass with another batch size comes first, so that stale shape arithmetic would show.
        network.Compiled.Run(
            [.. network.Inputs.Select(input => input.narrow(0, 0, 2))],
            training: false
        );
        var outputError = Error(network.Differentiate(), network.Expected["output"]);
        Assert.InRange(outputError, 0, Tolerance);

        // Some gradients, such as that of a key's bias, are zero but for rounding.
        var gradients = network.Gradients;
        var minNorm = 1e-3 * gradients.Values.Max(gradient => Norm(gradient.nan_to_num()));
        Assert.Empty(gradients.Keys.Except(network.Parameters.Keys));
        var (error, worst) = gradients.Max(pair =>
            (Error(network.Parameters[pair.Key].grad!, pair.Value, minNorm), pair.Key)
        );
        Assert.True(
            error <= Tolerance,
            $"The gradient of {worst} has the relative error {error:E1}."
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"output {outputError:E1}, gradients {error:E1}"
        );
    }
}
