using CsCheck;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Layers;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Solvers;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

/// <summary>Bounds the solver's work on correlated columns and unequal classes. Independent columns hide a poor preconditioner.</summary>
public sealed class ConvergenceTests
{
    private const int Rows = 603;
    private const int Factors = 3;
    private const int Classes = 6;

    [Theory]
    [InlineData("squared", 2, 40)]
    [InlineData("logistic", 14, 150)]
    [InlineData("softmax", 14, 300)]
    [InlineData("poisson", 12, 100)]
    [InlineData("tweedie", 12, 100)]
    public void Every_loss_converges_in_few_steps_and_passes(
        string loss,
        int maxSteps,
        int maxPasses
    ) =>
        Gen.Select(
                Gen.Int,
                Gen.Int[4, 40],
                Gen.Int[0, 4].Select(level => level * level / 50.0),
                Gen.Int[-1, 1].Select(exponent => Math.Pow(10, exponent))
            )
            .Seeded()
            .Sample(
                (seed, columns, noise, penalty) =>
                {
                    var fit = Fit(loss, seed, columns, noise, penalty, start: 0);

                    Assert.InRange(fit.Steps, 1, maxSteps);
                    Assert.InRange(fit.Passes, 1, maxPasses);
                },
                iter: 20,
                threads: 1
            );

    [Fact]
    public void The_first_step_with_many_classes_does_not_overshoot()
    {
        const int Many = 60;
        var random = new Random(1);
        var centers = Draw(random, Many);
        var loss = new SoftmaxLoss(
            Many,
            row => [.. Enumerable.Range(0, Many).Select(k => k == row % Many ? 1.0 : 0)],
            _ => 1
        );
        var objective = new LinearObjective(
            DesignOf(
                [.. Enumerable.Range(0, Rows).Select(row => centers[row % Many])],
                columns: 40,
                noise: 1,
                random
            ),
            loss,
            penalty: 1
        );
        var weights = new double[objective.Length];

        new NewtonStep(objective, () => { }).Take(weights);

        var gradient = new double[weights.Length];
        Assert.InRange(
            objective.Evaluate(weights, gradient),
            0,
            objective.Evaluate(Array.ConvertAll(weights, weight => weight / 2), gradient)
        );
    }

    [Fact]
    public void A_starting_weight_that_all_classes_share_does_not_change_the_solution()
    {
        var fromZero = Fit("softmax", seed: 1, columns: 12, noise: 0.1, penalty: 1, start: 0);
        var shifted = Fit("softmax", seed: 1, columns: 12, noise: 0.1, penalty: 1, start: 3);

        Assert.Equal(fromZero.Weights, shifted.Weights, (x, y) => Math.Abs(x - y) < 1e-6);
    }

    [Theory]
    [InlineData(3, 5)]
    [InlineData(26, 17)]
    [InlineData(3, 130)]
    [InlineData(9, 130)]
    public void The_multiclass_derivatives_match_finite_differences(int classes, int columns)
    {
        const double Step = 1e-5;
        var random = new Random(1);
        var loss = new SoftmaxLoss(
            classes,
            row => [.. Enumerable.Range(0, classes).Select(k => k == row % classes ? 1.0 : 0)],
            _ => 1
        );
        var objective = new LinearObjective(
            DesignOf(Draw(random, Rows), columns, noise: 0.5, random),
            loss,
            penalty: 1
        );
        double[] weights =
        [
            .. Enumerable.Range(0, objective.Length).Select(_ => Uniform(random) / columns),
        ];
        var direction = Array.ConvertAll(weights, _ => Uniform(random) / columns);

        var before = Evaluate(-Step);
        var after = Evaluate(Step);
        var gradient = Evaluate(0).Gradient;
        var product = new double[weights.Length];
        objective.HessianVectorProduct(direction, product);

        Assert.Equal((after.Value - before.Value) / (2 * Step), Dot(gradient, direction), 1e-4);
        Assert.Equal(
            after.Gradient.Zip(before.Gradient, (x, y) => (x - y) / (2 * Step)),
            product,
            (x, y) => Math.Abs(x - y) < 1e-4
        );

        (double Value, double[] Gradient) Evaluate(double length)
        {
            var slopes = new double[weights.Length];
            return (
                objective.Evaluate([.. weights.Zip(direction, (x, y) => x + (length * y))], slopes),
                slopes
            );
        }
    }

    private static (int Steps, int Passes, double[] Weights) Fit(
        string loss,
        int seed,
        int columns,
        double noise,
        double penalty,
        double start
    )
    {
        var random = new Random(seed);
        var factors = Draw(random, Rows);
        var outputs = loss == "softmax" ? Classes : 1;
        var target = TargetOf(loss, factors, random);
        var head = new HeadPlan
        {
            Name = "y",
            Column = "y",
            // The solver takes the loss from the target's column and the variance power.
            Type = default,
            Loss = default,
            Layers = [new LinearLayer(columns, outputs)],
            VariancePower = loss switch
            {
                "poisson" => 1,
                "tweedie" => 1.5,
                _ => null,
            },
        };
        var passes = 0;
        var solver = new SolvedHead(
            head,
            target,
            DesignOf(factors, columns, noise, random),
            penalty,
            () => passes++
        );

        double[] weights = [.. Enumerable.Repeat(start, outputs * columns)];
        var biases = new double[outputs];
        var steps = 0;
        while (steps < NewtonTrainer.MaxSteps && solver.Step(weights, biases))
            steps++;
        return (steps, passes, weights);
    }

    private static DesignRows DesignOf(double[][] factors, int columns, double noise, Random random)
    {
        var loadings = Draw(random, columns);
        var values = new RowStore<float>(Rows, columns);
        for (var row = 0; row < Rows; row++)
        {
            for (var column = 0; column < columns; column++)
                values[row][column] = (float)(
                    Dot(factors[row], loadings[column]) + (noise * Uniform(random))
                );
        }

        var unscaled = new VectorTransform(
            columns,
            new float[columns],
            [.. Enumerable.Repeat(1f, columns)]
        );
        return new DesignRows(
            new SplitTable("train", Rows, [new FeatureColumn.Dense(values)], []),
            new ModelPlan([new InputPlan("x", "x", unscaled, [], columns)], [], columns, [])
        );
    }

    private static TargetColumn TargetOf(string loss, double[][] factors, Random random)
    {
        var effects = Draw(random, Classes);
        var classes = new RowStore<int>(Rows, 1);
        var numbers = new RowStore<float>(Rows, 1);
        for (var row = 0; row < Rows; row++)
        {
            // Later classes are rarer, down to one row.
            var own = factors[row];
            double[] scores =
            [
                .. effects.Select((effect, k) => Dot(own, effect) + Uniform(random) - (k / 2.0)),
            ];
            classes[row][0] = row < Classes ? row : Array.IndexOf(scores, scores.Max());
            numbers[row][0] = loss switch
            {
                "squared" => (float)scores[0],
                "logistic" => classes[row][0] == Classes - 1 ? 1 : 0,
                _ => (float)Math.Floor(Math.Exp(scores[0] / 2)),
            };
        }

        return loss switch
        {
            "softmax" => new TargetColumn.Category(classes),
            "logistic" => new TargetColumn.Binary(numbers),
            _ => new TargetColumn.Number(numbers),
        };
    }

    private static double[][] Draw(Random random, int count) =>
        [.. Enumerable.Range(0, count * Factors).Select(_ => Uniform(random)).Chunk(Factors)];

    private static double Uniform(Random random) => (3 * random.NextDouble()) - 1.5;

    private static double Dot(double[] x, double[] y) => x.Zip(y, (a, b) => a * b).Sum();
}
