using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Tests.Federated;

public sealed class DenseTrainerTests
{
    public static TheoryData<DenseActivation, DenseLoss, int> Kinds()
    {
        var all = new TheoryData<DenseActivation, DenseLoss, int>();
        foreach (var activation in Enum.GetValues<DenseActivation>())
        foreach (var loss in Enum.GetValues<DenseLoss>())
            all.Add(activation, loss, loss == DenseLoss.Sigmoid ? 1 : 3);
        return all;
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_step_follows_the_negative_gradient_of_the_loss(
        DenseActivation activation,
        DenseLoss loss,
        int outputs
    )
    {
        var network = SmallModel.Network(activation, loss, 45, 11, 6, outputs);
        var examples = SmallModel.Examples(network, 7);
        var weights = Weights(network);
        var slope = PlainNetwork.Gradient(network, examples, [.. weights.Select(w => (double)w)]);

        var changed = Step(network, examples, weights, SmallModel.OneStep(1));

        Assert.Contains(slope, value => Math.Abs(value) > 0.01);
        for (var i = 0; i < weights.Length; i++)
            Assert.Equal(slope[i], weights[i] - changed[i], 2e-6);
    }

    [Theory]
    [InlineData(10, 1)]
    [InlineData(-20, 0.25)]
    [InlineData(float.MaxValue, 0)]
    public void An_input_beyond_its_limit_lowers_the_weight_of_its_example(
        float value,
        double weight
    )
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 2, 5, 4, 3) with
        {
            Scale = [1],
            Shift = [0],
        };
        float[] inputs = [value, 11];
        int[] classes = [1];
        var examples = new ExampleSet(inputs, 2, classes);
        var weights = Weights(network);

        var free = Step(network, examples, weights, SmallModel.OneStep(0.1));
        var bounded = Step(
            network with
            {
                Limit = [10, 0],
            },
            examples,
            weights,
            SmallModel.OneStep(0.1)
        );

        Assert.NotEqual(weights, free);
        for (var i = 0; i < weights.Length; i++)
            Assert.Equal(
                weight == 0 ? 0 : weight * (free[i] - weights[i]),
                bounded[i] - weights[i],
                1e-5
            );
    }

    [Fact]
    public void Fedprox_pulls_towards_the_base()
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 9, 5, 4, 3);
        var examples = SmallModel.Examples(network, 6);
        var (weights, from) = (Weights(network), Weights(network, seed: 9));

        var free = Step(network, examples, weights, SmallModel.OneStep(0.5), from);
        var pulled = Step(network, examples, weights, SmallModel.OneStep(0.5, 0.2), from);

        for (var i = 0; i < weights.Length; i++)
            Assert.Equal(-0.5 * 0.2 * (weights[i] - from[i]), pulled[i] - free[i], 1e-6);
    }

    [Fact]
    public void Scaffolds_correction_is_added_to_the_gradient()
    {
        var network = SmallModel.Network(DenseActivation.Tanh, DenseLoss.Softmax, 9, 5, 4, 3);
        var examples = SmallModel.Examples(network, 6);
        var (weights, correction) = (Weights(network), Weights(network, seed: 9));

        var free = Step(network, examples, weights, SmallModel.OneStep(0.5));
        var corrected = Step(
            network,
            examples,
            weights,
            SmallModel.OneStep(0.5),
            correction: correction
        );

        for (var i = 0; i < weights.Length; i++)
            Assert.Equal(-0.5 * correction[i], corrected[i] - free[i], 1e-6);
    }

    [Theory]
    [InlineData(2, null, 3, 8)]
    [InlineData(null, 5, 3, 5)]
    [InlineData(3, null, 0, 3)]
    [InlineData(1, null, 100, 1)]
    public void Epochs_or_steps_determine_the_training_length(
        int? epochs,
        int? steps,
        int batch,
        int taken
    )
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 4, 3, 2, 2);
        var task = SmallModel.Task(
            network,
            Weights(network),
            SmallModel.OneStep(0.1) with
            {
                Epochs = epochs,
                Steps = steps,
                Batch = batch,
            }
        );

        var update = new ManagedTraining(SmallModel.Examples(network, 10)).Train(
            task,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(taken, update.Steps);
        Assert.Equal(10, update.Examples);
    }

    [Fact]
    public void The_same_seed_gives_the_same_weights_and_another_seed_different_ones()
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 8, 6, 5, 3);
        var examples = SmallModel.Examples(network, 20);
        var work = SmallModel.OneStep(0.3) with { Steps = 12, Batch = 3, Seed = 5 };

        var first = Step(network, examples, Weights(network), work);

        Assert.Equal(first, Step(network, examples, Weights(network), work));
        Assert.NotEqual(first, Step(network, examples, Weights(network), work with { Seed = 6 }));
    }

    [Fact]
    public void The_trainer_fits_a_learnable_task()
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 2, 16, 8, 2);
        var random = new Random(3);
        var inputs = SmallModel.Numbers(random, 400, 4);
        // Inside or outside a ring, so not linearly separable.
        var classes = Enumerable
            .Range(0, 200)
            .Select(i => Math.Abs(inputs[2 * i]) + Math.Abs(inputs[2 * i + 1]) < 1.8 ? 1 : 0)
            .ToArray();
        var training = new ManagedTraining(new ExampleSet(inputs, 2, classes));
        var work = SmallModel.OneStep(0.2) with { Steps = null, Epochs = 200, Batch = 10 };
        var task = SmallModel.Task(network, Weights(network), work);

        training.Train(task, TestContext.Current.CancellationToken);
        var scored = training.Train(
            SmallModel.Task(network, task.Weights.Values, work: null),
            TestContext.Current.CancellationToken
        );

        Assert.True(scored.Metrics["accuracy"] > 0.9, $"accuracy {scored.Metrics["accuracy"]}");
        Assert.True(scored.Loss < 0.3, $"loss {scored.Loss}");
    }

    [Fact]
    public void The_base_model_is_scored_before_training_if_the_plan_requests_it()
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 6, 5, 4, 3);
        var examples = SmallModel.Examples(network, 130);
        var weights = Weights(network);
        var asked = SmallModel.Task(network, weights, SmallModel.OneStep(0.5));

        var update = new ManagedTraining(examples).Train(
            new()
            {
                Job = asked.Job,
                Round = asked.Round,
                Plan = asked.Plan with { Evaluate = true },
                Weights = asked.Weights,
                Base = asked.Base,
                Remaining = asked.Remaining,
            },
            TestContext.Current.CancellationToken
        );

        Assert.Equal(
            PlainNetwork.Loss(network, examples, [.. weights.Select(w => (double)w)]),
            update.Loss!.Value,
            1e-5
        );
    }

    [Fact]
    public void Examples_that_do_not_fit_the_model_are_rejected_with_the_expected_format()
    {
        var network = SmallModel.Network(DenseActivation.Relu, DenseLoss.Softmax, 4, 3, 2, 2);
        var weights = Weights(network);

        var width = Rejected(new ExampleSet(new float[5], 5, new[] { 0 }));
        var unknown = Rejected(new ExampleSet(new float[4], 4, new[] { 2 }));
        var numbers = Rejected(new ExampleSet(new float[4], 4, new float[2], 2));
        var foreign = Assert.Throws<NotSupportedException>(() =>
            new ManagedTraining(new ExampleSet(new float[4], 4, new[] { 0 })).Train(
                SmallModel.Task(null, new float[3], SmallModel.OneStep(1)),
                TestContext.Current.CancellationToken
            )
        );

        Assert.Contains("The examples have 5 values each, but the model expects 4.", width.Message);
        Assert.Contains(
            "Example 0 has the class 2, but the model's classes are 0 to 1.",
            unknown.Message
        );
        Assert.Contains(
            "The model is a classifier, but the examples have numeric targets.",
            numbers.Message
        );
        Assert.Contains("has layers other than dense ones", foreign.Message);

        ArgumentException Rejected(ExampleSet examples) =>
            Assert.Throws<ArgumentException>(() =>
                Step(network, examples, weights, SmallModel.OneStep(1))
            );
    }

    private static float[] Weights(DenseNetwork network, int seed = 2) =>
        SmallModel.Numbers(new Random(seed), (int)SmallModel.Layout(network).Elements, 1.2);

    private static float[] Step(
        DenseNetwork network,
        ExampleSet examples,
        float[] weights,
        DeviceWork work,
        float[]? from = null,
        float[]? correction = null
    )
    {
        var task = SmallModel.Task(network, weights, work, from, correction);
        new ManagedTraining(examples).Train(task, TestContext.Current.CancellationToken);
        return task.Weights.Values;
    }
}
