using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Privacy;
using OrleansMl.Engines.Torch.Tests.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Privacy;

public sealed class GradientClipperTests
{
    private const int Rows = 12;

    private const string Table = """
        input_features:
          - { name: age, type: number }
          - { name: city, type: category, encoder: { type: embedding } }
          - { name: taste, type: vector, encoder: { type: mlp, hidden: [5] } }
        output_features:
          - { name: segment, type: category, loss: { label_smoothing: 0.1 } }
          - { name: bought, type: binary, weight: 2 }
          - { name: spent, type: number }
        combiner: { hidden: [8, 6], normalization: layer }
        """;

    private const string Images = """
        input_features:
          - { name: image, type: image, encoder: { type: cnn, channels: [3, 4], stride: 2, hidden: [6] } }
        output_features: [{ name: label, type: category }]
        """;

    [Theory]
    [InlineData(Table)]
    [InlineData(Images)]
    public void Clipped_sums_equal_those_of_a_loop_over_single_examples(string features)
    {
        var dataset = features == Table ? Examples.Customers(40) : Examples.Corners(40);
        using var scope = torch.NewDisposeScope();
        var (plan, table) = Load(dataset, features);
        using var parameters = NetworkParameters.Initialize(plan, seed: 1, torch.CPU);
        using var loss = new HeadLoss(plan.Heads, torch.CPU);
        using var batches = new BatchAssembler(table, plan);
        var network = new Network(plan, parameters);

        var gradients = Enumerable
            .Range(0, Rows)
            .Select(row =>
            {
                var batch = batches.Assemble([row]);
                loss.Of(network.Forward(batch, training: true), batch).backward();
                var gradient = torch.cat([
                    .. parameters.Trained.Select(p => p.Tensor.grad!.flatten()),
                ]);
                foreach (var parameter in parameters.Trained)
                    parameter.Tensor.grad = null;
                return gradient;
            })
            .ToList();
        var norms = gradients.ConvertAll(gradient => (double)gradient.norm().item<float>());
        // The median clips half of the rows and leaves the others as they are.
        var limit = norms.Order().ElementAt(Rows / 2);
        var expected = torch
            .stack(gradients.Zip(norms, (gradient, norm) => gradient * Math.Min(1, limit / norm)))
            .sum(dim: 0);

        var padded = batches.Assemble([.. Enumerable.Range(0, Rows + 4)]);
        var actual = Sum(
            new GradientClipper(plan, parameters, loss, limit),
            parameters,
            padded,
            Rows
        );

        Assert.InRange((actual - expected).abs().max().item<float>(), 0, 1e-5 * Math.Max(1, limit));
    }

    [Theory]
    [InlineData(1e10)]
    [InlineData(1e30)]
    [InlineData(double.PositiveInfinity)]
    public void An_extreme_row_changes_the_sum_by_at_most_the_clip_norm(double value)
    {
        const string Features = """
            input_features: [{ name: x, type: number }]
            output_features: [{ name: y, type: number }]
            combiner: { hidden: [4] }
            privacy: { epsilon: 50, columns: { x: { min: 0, max: 9 }, y: { min: 0, max: 9 } } }
            trainer: { max_steps: 1 }
            """;
        var dataset = new MemoryDataset(9)
            .Number("x", row => row == 8 ? value : row)
            .Number("y", row => row);
        using var scope = torch.NewDisposeScope();
        var (plan, table) = Load(dataset, Features);
        using var parameters = NetworkParameters.Initialize(plan, seed: 1, torch.CPU);
        using var loss = new HeadLoss(plan.Heads, torch.CPU);
        using var batches = new BatchAssembler(table, plan);
        var clipper = new GradientClipper(plan, parameters, loss, clipNorm: 0.5);

        var with = Sum(clipper, parameters, batches.Assemble([.. Enumerable.Range(0, 9)]), 9);
        var without = Sum(clipper, parameters, batches.Assemble([.. Enumerable.Range(0, 8)]), 8);

        Assert.InRange((with - without).norm().item<float>(), 0, 0.50001f);
    }

    private static (ModelPlan Plan, SplitTable Train) Load(MemoryDataset dataset, string features)
    {
        var plan = TrainingPlanner
            .Plan($"model: m\ndataset: memory\n{features}", dataset.Manifest)
            .Model;
        return (
            plan,
            new TableLoader(dataset)
                .Load(plan, dataset.Manifest, ["0"], CancellationToken.None)
                .Train
        );
    }

    private static torch.Tensor Sum(
        GradientClipper clipper,
        NetworkParameters parameters,
        Batch batch,
        int rows
    )
    {
        var sums = parameters.Trained.ToDictionary(
            p => p.Spec.Name,
            p => torch.zeros([.. p.Spec.Shape])
        );
        clipper.Accumulate(batch, rows, sums);
        return torch.cat([.. parameters.Trained.Select(p => sums[p.Spec.Name].flatten())]);
    }
}
