using System.Globalization;
using OrleansMl.Client.Federated;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Averaging;
using OrleansMl.Federated.Aggregation;
using OrleansMl.Federated.Core.Rounds.Strategies;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Numbers;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>
/// Rounds of 10 of 100 devices in this process: the devices' own code from the weights' file to the update's, the strategies, the
/// fixed-point sums and the combiner of the server; no HTTP, grains or database.
/// </summary>
internal sealed class LearningWorld : IDisposable
{
    private const int Devices = 100;

    // Concurrently training devices in asynchronous mode.
    private const int InFlight = 20;

    private static readonly int[] Sizes = [LearningData.Pixels, 200, 200, 10];

    private readonly LearningCase _case;
    private readonly LearningData _data;
    private readonly long _seed;
    private readonly IWorkers _workers;
    private readonly IServerStrategy _strategy;
    private readonly ExampleSet[] _examples;
    private readonly DeviceMemory[] _memories;
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-learning-");
    private readonly DevicePlanModel _model;
    private readonly UpdateLayout _layout;

    // By version; the older ones for devices that began with them.
    private readonly List<byte[]> _bases = [];
    private readonly List<(int Device, int Version)> _inFlight = [];

    // The last cohorts, whose devices sit out.
    private readonly Queue<int[]> _resting = new();
    private string _base;
    private string? _state;
    private SplitMix64 _random;

    public LearningWorld(LearningCase what, LearningData data, long seed, IWorkers workers)
    {
        (_case, _data, _seed, _workers) = (what, data, seed, workers);
        _strategy = ServerStrategies.Create(what.Strategy, what.Work);
        _examples = data.Deal(Devices, what.Sharded, seed);
        _memories = [.. _examples.Select(_ => new DeviceMemory(new MemoryDeviceStore()))];
        _random = SplitMix64.For(seed, RandomPurpose.Order, -2);
        DenseLayer[] layers =
        [
            .. Enumerable
                .Range(0, Sizes.Length - 1)
                .Select(i => new DenseLayer
                {
                    Weight = $"{i}.weight",
                    Bias = $"{i}.bias",
                    Inputs = Sizes[i],
                    Outputs = Sizes[i + 1],
                    Activation = i < Sizes.Length - 2 ? DenseActivation.Relu : DenseActivation.None,
                }),
        ];
        _model = new DevicePlanModel
        {
            Tensors =
            [
                .. layers.SelectMany(
                    IEnumerable<DeviceTensor> (layer) =>
                        [
                            new DeviceTensor
                            {
                                Name = layer.Weight,
                                Shape = [layer.Outputs, layer.Inputs],
                            },
                            new DeviceTensor { Name = layer.Bias!, Shape = [layer.Outputs] },
                        ]
                ),
            ],
            Network = new DenseNetwork
            {
                Inputs = LearningData.Pixels,
                Scale = [1 / 255.0],
                Layers = layers,
            },
        };
        _layout = UpdateLayout.Of([
            .. _model.Tensors.Select(t => new ParameterSpec(t.Name, t.Shape, Trained: true)),
        ]);
        _base = Path.Combine(_folder.FullName, "start.safetensors");
        File.WriteAllBytes(_base, Start(layers));
        _bases.Add(File.ReadAllBytes(_base));
    }

    public int Round { get; private set; }

    /// <summary>Examples that devices trained on, repetitions counted.</summary>
    public long Trained { get; private set; }

    /// <returns>The accuracy on the test images.</returns>
    public double Run(CancellationToken stop)
    {
        var chosen = _strategy is FedBuff ? Finished() : Choose();
        Round++;
        var updates = new byte[chosen.Length][];
        _workers.ForEach(chosen.Length, i =>
            updates[i] = Train(chosen[i].Device, chosen[i].Version, stop)
        );
        Trained += chosen.Sum(c => (long)_examples[c.Device].Count) * (_case.Work.Epochs ?? 1);
        Combine(updates, [.. chosen.Select(c => _bases.Count - 1 - c.Version)], stop);
        _bases.Add(File.ReadAllBytes(_base));
        // No device starts from these versions any more.
        for (var old = 0; old < _bases.Count - 1 - (10 * InFlight); old++)
            _bases[old] = [];
        return Score(stop);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private (int Device, int Version)[] Choose()
    {
        while (_resting.Count > _case.SitOut)
            _resting.Dequeue();
        var rested = Enumerable.Range(0, Devices).Except(_resting.SelectMany(c => c)).ToArray();
        for (var i = 0; i < _case.Cohort; i++)
        {
            var other = i + (int)_random.NextBelow(rested.Length - i);
            (rested[i], rested[other]) = (rested[other], rested[i]);
        }
        _resting.Enqueue(rested[.._case.Cohort]);
        return [.. _resting.Last().Select(device => (device, _bases.Count - 1))];
    }

    /// <summary>The next devices to be done, in any order, and others that begin in their place.</summary>
    private (int Device, int Version)[] Finished()
    {
        var finished = new (int Device, int Version)[_case.Cohort];
        for (var i = 0; i < finished.Length; i++)
        {
            while (_inFlight.Count < InFlight)
            {
                var device = (int)_random.NextBelow(Devices);
                if (_inFlight.TrueForAll(other => other.Device != device))
                    _inFlight.Add((device, _bases.Count - 1));
            }
            var next = (int)_random.NextBelow(_inFlight.Count);
            finished[i] = _inFlight[next];
            _inFlight.RemoveAt(next);
        }
        return finished;
    }

    private byte[] Train(int device, int version, CancellationToken stop)
    {
        var work = _case.Work;
        var plan = new DevicePlan
        {
            Revision = Round,
            Model = _model,
            Strategy = _strategy.Name,
            Control = _strategy.Sums > 1,
            Work = new DeviceWork
            {
                Epochs = work.Epochs,
                Batch = work.Batch,
                LearningRate = work.LearningRate,
                Proximal = work.Proximal,
                MaxExamples = work.MaxExamples,
                Seed = _seed * 10_000 + Round,
            },
        };
        var answer = new CheckInResponse { Job = "bench", Round = Round };
        // The store is memory: nothing here waits.
        var round = RoundWeights
            .BeginAsync(answer, plan, _bases[version], _memories[device], device, stop)
            .GetAwaiter()
            .GetResult();
        var trained = new ManagedTraining(_examples[device]).Train(round.Task, stop);
        if (device < Devices * _case.Attack.Share)
            _case.Attack.Poison(_seed, round.Task.Base.Span, round.Task.Weights.Values);
        var update = round.Finish(answer, trained);
        foreach (var (name, content) in update.State)
            _memories[device]
                .WriteFileAsync(name, answer.Job, content, stop)
                .AsTask()
                .GetAwaiter()
                .GetResult();
        return update.File!;
    }

    private void Combine(byte[][] updates, int[] staleness, CancellationToken stop)
    {
        var sums = new LearningSums(_layout, _strategy, updates.Length);
        var changes = new float[updates.Length][];
        for (var i = 0; i < updates.Length; i++)
            changes[i] = sums.Add(updates[i], staleness[i]);
        var folder = _folder.CreateSubdirectory($"{Round}");
        var combined = RoundCombiner.Combine(
            new RoundInput
            {
                Base = _base,
                Layout = _layout,
                Sums = [sums.ToPartialSum()],
                ScaleBits = sums.Bits,
                Updates = new LearningUpdates(changes),
                State = _state,
                Totals = sums.Totals(Round, Devices),
                Folder = folder.FullName,
            },
            _strategy,
            _case.Rule,
            noise: null,
            _workers,
            stop
        );
        sums.Dispose();
        var before = Path.GetDirectoryName(_base)!;
        (_base, _state) = (combined.Base, combined.State);
        if (before != _folder.FullName)
            Directory.Delete(before, recursive: true);
    }

    private double Score(CancellationToken stop)
    {
        var plan = new DevicePlan { Revision = Round, Model = _model };
        var scores = new double[_data.Tests.Count];
        _workers.ForEach(scores.Length, i =>
        {
            var round = RoundWeights
                .BeginAsync(
                    new CheckInResponse { Job = "bench", Round = Round },
                    plan,
                    _bases[^1],
                    _memories[0],
                    device: 0,
                    stop
                )
                .GetAwaiter()
                .GetResult();
            scores[i] = new ManagedTraining(_data.Tests[(int)i]).Train(round.Task, stop).Metrics[
                "accuracy"
            ];
        });
        return scores.Average();
    }

    /// <summary>Weights and biases uniform within 1/√inputs, as frameworks begin.</summary>
    private byte[] Start(DenseLayer[] layers)
    {
        var random = SplitMix64.For(_seed, RandomPurpose.Initialization, 0);
        var values = new List<float>();
        foreach (var layer in layers)
        {
            var bound = 1 / Math.Sqrt(layer.Inputs);
            for (var i = 0; i < (layer.Inputs + 1) * layer.Outputs; i++)
                values.Add((float)(bound * ((2 * random.NextDouble()) - 1)));
        }
        var builder = new SafetensorsBuilder();
        Float32Codec.Instance.Encode(_layout, values.ToArray(), [], ref random, builder);
        return builder.ToBytes();
    }
}
