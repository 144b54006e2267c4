using OrleansMl.Engines.Torch.Graphs.Fusion;
using TorchSharp;
using F = TorchSharp.torch.nn.functional;

namespace OrleansMl.Engines.Torch.Tests.Graphs;

public sealed class CrossEntropyFusionTests
{
    /// <summary>More than the fused node computes at once.</summary>
    private const int Classes = 20_000;

    [Theory]
    [InlineData("")]
    [InlineData("w")]
    public void Losses_and_gradients_are_those_of_the_whole_logits(string trained)
    {
        using var scope = torch.NewDisposeScope();
        torch.manual_seed(0);
        var graph = new TestGraph("x classes labeled")
            .Random("w", 5, Classes)
            .Random("b", Classes)
            .Number("zero", 0)
            .Node("MatMul", "x w", "product")
            .Node("Add", "product b", "logits")
            .Node("LogSoftmax", "logits", "logs", ("axis", 2))
            .Node("GatherElements", "logs classes", "picked", ("axis", 2))
            .Node("Flatten", "picked", "flat", ("axis", 1))
            .Node("Neg", "flat", "losses")
            .Node("Where", "labeled losses zero", "y");
        using var compiled = graph.Compile(graph.Parameters(trained), "x classes labeled");
        var weights = graph.Parameters("w b");
        var labels = torch.tensor(new long[] { 0, -100, 8191, 8192, Classes - 1, -100 }).view(2, 3);
        var (x, factors) = ((10 * torch.randn(2, 3, 5)).requires_grad_(), torch.rand(2, 3));
        torch.Tensor[] rows = [x, labels.clamp_min(0).unsqueeze(2), labels.ge(0)];

        var parts = compiled.RunParts([Row(0), Row(1)], training: true);
        var actual = torch.cat([parts[0][0], parts[1][0]], 0);
        var unlabeled = compiled.Run([x, rows[1], rows[2].zeros_like()], training: true)[0];
        var logits = F.linear(x, weights["w"].t(), weights["b"]);
        var expected = F.cross_entropy(
                logits.flatten(0, 1),
                labels.flatten(),
                reduction: torch.nn.Reduction.None
            )
            .view(2, 3);

        Assert.Equal([CrossEntropyFusion.Kind], compiled.Operations);
        Assert.InRange(ExportedCase.Error(actual, expected.detach()), 0, 1e-5);
        Assert.InRange(
            ExportedCase.Error(GradientOf(actual + unlabeled), GradientOf(expected)),
            0,
            1e-4
        );

        torch.Tensor[] Row(int row) => Array.ConvertAll(rows, tensor => tensor.narrow(0, row, 1));

        torch.Tensor GradientOf(torch.Tensor losses) =>
            torch.autograd.grad([(losses * factors).sum()], [x])[0];
    }
}
