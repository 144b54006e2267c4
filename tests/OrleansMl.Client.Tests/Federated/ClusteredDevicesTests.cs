using OrleansMl.Client.Federated;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds;
using OrleansMl.Federated.Core.Rounds.Clusters;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Client.Tests.Federated;

/// <summary>Runs rounds with two groups of devices that have opposite labels, using the production training and aggregation code.</summary>
public sealed class ClusteredDevicesTests : IDisposable
{
    private const int Devices = 8;
    private const int Rounds = 25;
    private const int Bits = 30;

    private static readonly DenseNetwork Network = SmallModel.Network(
        DenseActivation.Tanh,
        DenseLoss.Softmax,
        4,
        8,
        2
    );

    private static readonly UpdateLayout One = SmallModel.Layout(Network);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-clusters-");

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Two_models_fit_two_conflicting_groups_that_one_model_cannot(long seed)
    {
        var (common, _) = await TrainAsync(clusters: 1, seed);
        var (own, chosen) = await TrainAsync(clusters: 2, seed);

        // What is right for one group is wrong for the other.
        Assert.InRange(common.Average(), 0.4, 0.6);
        Assert.All(own, accuracy => Assert.InRange(accuracy, 0.9, 1));
        Assert.All(chosen, (model, device) => Assert.Equal(chosen[device % 2], model));
        Assert.NotEqual(chosen[0], chosen[1]);
    }

    [Fact]
    public async Task A_custom_trainer_chooses_among_the_models()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Other = [.. rounds.Weights.Select(weight => weight - 1)];
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(
            cancellationToken: TestContext.Current.CancellationToken
        );

        var outcome = await session.TakePartAsync(
            async (task, token) =>
            {
                // The lower its first weight, the better it fits.
                Assert.Equal(1, task.Choose(weights => weights["dense.weight"][0]));
                Assert.Equal(rounds.Other, task.Weights.Values);
                Assert.Equal(rounds.Other, task.Base.ToArray());
                return await FakeRounds.Adds(0, 0.5f)(task, token);
            },
            TestContext.Current.CancellationToken
        );

        Assert.Equal((1, 1), (outcome.Round, outcome.Model));
        using var update = rounds.LastUpdate();
        var sent = FakeRounds.Read(update);
        Assert.Equal(0.5f, sent[rounds.Weights.Length + 1]);
        Assert.Single(sent, value => value != 0);
    }

    [Fact]
    public async Task A_custom_trainer_that_chooses_no_model_gets_instructions()
    {
        await using var rounds = await FakeRounds.StartAsync();
        rounds.Other = rounds.Weights;
        using var client = Client(rounds);
        var session = await client.Federated.OpenDeviceAsync(
            cancellationToken: TestContext.Current.CancellationToken
        );

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            session.TakePartAsync(FakeRounds.Adds(1), TestContext.Current.CancellationToken)
        );

        Assert.Contains("'phones' has 2 models", error.Message);
        Assert.Contains("LocalTask.Choose", error.Message);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>A client of a gateway whose job has a second model.</summary>
    private static OrleansMlClient Client(FakeRounds rounds)
    {
        rounds.Plan = rounds.Plan with
        {
            Clusters = 2,
            Model = new DevicePlanModel
            {
                Tensors = Tensors(ClusterTensors.Repeat(FakeRounds.Layout, 2)),
            },
        };
        return new(
            new OrleansMlClientOptions { Endpoints = [rounds.Gateway.Address], MaxRetries = 0 }
        );
    }

    private static IReadOnlyList<DeviceTensor> Tensors(UpdateLayout layout) =>
        [.. layout.Tensors.Select(t => new DeviceTensor { Name = t.Name, Shape = t.Shape })];

    /// <summary>Runs the rounds; returns each device's final accuracy and chosen model.</summary>
    private async Task<(double[] Accuracies, int[] Chosen)> TrainAsync(int clusters, long seed)
    {
        var all = ClusterTensors.Repeat(One, clusters);
        var weights = Begin(clusters, seed);
        var plan = Plan(all, clusters);
        var examples = Enumerable.Range(0, Devices).Select(d => Examples(d, seed)).ToArray();
        for (var round = 1; round <= Rounds; round++)
        {
            using var sum = new FixedPointSum(all.Elements);
            var counts = new double[clusters];
            for (var device = 0; device < Devices; device++)
            {
                var work = await BeginAsync(plan, weights, device);
                var told = await new ManagedTraining(examples[device]).TrainAsync(
                    work.Task,
                    TestContext.Current.CancellationToken
                );
                using var update = UpdateFile.Open(work.Encode(told), all, Float32Codec.Instance);
                var delta = new float[all.Elements];
                update.Read(0, 0, delta);
                sum.Add(0, delta, 1, Bits);
                counts[ClusterShares.FindChosen(update, clusters)!.Value]++;
            }
            var folder = _folder.CreateSubdirectory($"{clusters}-{seed}-{round}").FullName;
            weights = RoundCombiner
                .Combine(
                    new RoundInput
                    {
                        Base = weights,
                        Layout = all,
                        Sums = [PartialSum.Of([sum])],
                        ScaleBits = Bits,
                        Shares = clusters == 1 ? [] : [.. counts.Select(count => count / Devices)],
                        Totals = new RoundTotals(round, Devices, Devices, A: Devices, B: 0),
                        Folder = folder,
                    },
                    new FedAvg(1, maxExamples: 1),
                    rule: null,
                    noise: null,
                    InlineWorkers.Instance,
                    TestContext.Current.CancellationToken
                )
                .Base;
        }
        var accuracies = new double[Devices];
        var chosen = new int[Devices];
        for (var device = 0; device < Devices; device++)
        {
            // An evaluation-only task.
            var work = await BeginAsync(plan with { Work = null }, weights, device);
            var told = await new ManagedTraining(examples[device]).TrainAsync(
                work.Task,
                TestContext.Current.CancellationToken
            );
            accuracies[device] = told.Metrics["accuracy"];
            chosen[device] = work.Task.Chosen ?? 0;
        }
        return (accuracies, chosen);
    }

    private static async Task<RoundWeights> BeginAsync(
        DevicePlan plan,
        string weights,
        int device
    ) =>
        await RoundWeights.BeginAsync(
            new CheckInResponse { Job = "phones", Round = 1 },
            plan,
            await File.ReadAllBytesAsync(weights, TestContext.Current.CancellationToken),
            new DeviceMemory(new MemoryDeviceStore()),
            device,
            TestContext.Current.CancellationToken
        );

    private string Begin(int clusters, long seed)
    {
        var start = Path.Combine(_folder.FullName, "start");
        var random = new Random((int)seed);
        new SafetensorsFile(
            [
                .. One.Tensors.Select(t =>
                    SafetensorsTensor.Of(
                        t.Name,
                        t.Shape,
                        SmallModel.Numbers(random, (int)t.Elements, 1)
                    )
                ),
            ],
            new Dictionary<string, string>()
        ).Write(start);
        if (clusters == 1)
            return start;
        var models = Path.Combine(_folder.FullName, "models");
        ClusterStarts.Write(start, One, clusters, seed, models);
        return models;
    }

    /// <summary>The class is the sign of the first value; every other device means it the other way round.</summary>
    private static ExampleSet Examples(int device, long seed)
    {
        var inputs = SmallModel.Numbers(new Random((int)(seed * 100) + device), 60 * 4, 4);
        return new ExampleSet(
            inputs,
            4,
            Enumerable
                .Range(0, 60)
                .Select(i => inputs[i * 4] > 0 == (device % 2 == 0) ? 1 : 0)
                .ToArray()
        );
    }

    private static DevicePlan Plan(UpdateLayout all, int clusters) =>
        new()
        {
            Revision = 1,
            Model = new DevicePlanModel { Tensors = Tensors(all), Network = Network },
            Work = new DeviceWork
            {
                Epochs = 1,
                Batch = 10,
                LearningRate = 0.3,
                MaxExamples = 100,
            },
            Clusters = clusters,
            Evaluate = true,
        };
}
