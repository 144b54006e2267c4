using OrleansMl.Core.Training.Adversarial;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Attacks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Datasets;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.Attacks;

/// <summary>The worst case of a linear model is known: each value moves as far as it may against its weight.</summary>
public sealed class GradientAttackTests
{
    private const int Rows = 300;

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void Numbers_move_by_standard_deviations_within_their_range_and_integers_stay_integers(
        int steps
    )
    {
        var data = new MemoryDataset(Rows)
            .Number("size", Size)
            .Integer("rooms", row => row % 20)
            .Boolean("garden", row => row % 2 == 0)
            .Number("price", row => row);
        var plan = Plan(
            data,
            "{ name: size, type: number }, { name: rooms, type: number }, { name: garden, type: binary }",
            "{ name: price, type: number }"
        );
        var ranges = PerturbationRange.Of(data.Manifest, plan);
        double[] tooLow = [.. Enumerable.Repeat(-1_000.0, Rows)];

        var clean = Attack(data, plan, [1, -1, 1], 0, tooLow, epsilon: 0, steps);
        var attacked = Attack(data, plan, [1, -1, 1], 0, tooLow, epsilon: 0.3, steps);

        // 0.3 standard deviations of the rooms are 1.7, so one room can go.
        for (var row = 0; row < Rows; row++)
        {
            var size = Math.Min(0.3, (ranges["size"].Maximum - Size(row)) / ranges["size"].Unit);
            var rooms = Math.Min(1, row % 20) / ranges["rooms"].Unit;
            Assert.Equal(
                (size + rooms) * plan.Heads[0].TargetScale,
                attacked[row] - clean[row],
                1e-3
            );
        }

        static double Size(int row) => 50 + (row * 7 % 100);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void Pixels_move_by_epsilon_before_normalization_and_stay_between_0_and_1(int steps)
    {
        var data = new MemoryDataset(Rows)
            .Image("image", 1, 2, 1, row => [(byte)row, (byte)(row % 7 * 8)])
            .Boolean("dark", row => row % 2 == 0);
        var plan = Plan(
            data,
            "{ name: image, type: image, preprocessing: { scaling: standardize }, encoder: { type: flatten } }",
            "{ name: dark, type: binary }"
        );
        var image = (ImageTransform)plan.Inputs[0].Transform;

        // The logit is positive while the two pixels sum to more than 0.5.
        var bias = ((2 * image.Mean[0]) - 0.5f) / image.Deviation[0];
        var errors = Attack(
            data,
            plan,
            [1, 1],
            bias,
            [.. Enumerable.Repeat(1.0, Rows)],
            0.12,
            steps
        );

        Assert.Equal(
            Enumerable
                .Range(0, Rows)
                .Select(row => Lowest((byte)row) + Lowest(row % 7 * 8) > 0.5 ? 0.0 : 1),
            errors
        );

        static double Lowest(int pixel) => Math.Max(0, (pixel / 255.0) - 0.12);
    }

    private static ModelPlan Plan(MemoryDataset data, string inputs, string output) =>
        TrainingPlanner
            .Plan(
                $"{{ model: m, dataset: memory, input_features: [{inputs}], output_features: [{output}] }}",
                data.Manifest
            )
            .Model;

    private static double[] Attack(
        MemoryDataset data,
        ModelPlan plan,
        float[] weights,
        float bias,
        double[] targets,
        double epsilon,
        int steps
    )
    {
        using var parameters = NetworkParameters.Initialize(plan, seed: 0, torch.CPU);
        parameters.Set([weights, [bias]]);
        var table = new TableLoader(data)
            .Load(plan, data.Manifest, ["0"], TestContext.Current.CancellationToken)
            .Train;
        var ranges = PerturbationRange.Of(data.Manifest, plan);

        var errors = new GradientAttack(
            new Network(plan, parameters),
            0,
            ranges,
            torch.CPU,
            () => { }
        ).Run(table, targets, epsilon, steps);

        Assert.All(parameters.Trained, parameter => Assert.Null(parameter.Tensor.grad));
        return errors;
    }
}
