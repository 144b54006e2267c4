using System.Text.Json;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Distributed;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Acceleration;

/// <summary>Two steps of each way to train a network, through the whole engine from loading to export.</summary>
internal sealed class TrainingPaths : IDisposable
{
    private const int BatchSize = 20;

    private const string Sgd = "optimizer: { type: sgd, learning_rate: 0.1, momentum: 0.9 }";
    private const string Steps = "trainer: { epochs: 1, batch_size: 20, ";
    private const string Inputs =
        "input_features: [{ name: age, type: number }, { name: city, type: category }]\n";
    private const string Bought = "output_features: [{ name: bought, type: binary }]\n";
    private const string Label = "output_features: [{ name: label, type: category }]\n";
    private const string Small = "combiner: { hidden: [4] }\n" + Steps + Sgd + " }\n";

    private const string Graph =
        "input_features: all\nstart_from: imported\n" + Steps + Sgd + " }\n";

    private const string Outputs = """
        output_features:
          - { name: bought, type: binary, loss: { class_weights: balanced } }
          - { name: spent, type: number }
          - { name: segment, type: category, loss: { class_weights: balanced } }

        """;

    private static readonly Dictionary<string, string> Configs = new()
    {
        ["table"] = $$"""
            input_features:
              - { name: city, type: category }
              - { name: visits, type: category, encoder: { type: one_hot } }
              - { name: taste, type: vector, encoder: { type: mlp, hidden: [4], activation: gelu } }
            combiner: { hidden: [6], normalization: layer }
            {{Outputs}}
            {{Steps}}{{Sgd}}, gradient_clipping: { norm: 0.5 } }
            """,
        // With the default epsilon, Adam would turn the rounding error of gradients that cancel into a full step.
        ["regression"] = $$"""
            input_features: [{ name: city, type: category }]
            combiner: { hidden: [4], activation: silu }
            output_features:
              - { name: spent, type: number, loss: { type: huber } }
              - { name: age, type: number, loss: { type: mean_absolute } }
              - { name: visits, type: number, loss: { type: quantile, quantile: 0.8 } }
            {{Steps}}optimizer: { type: adamw, weight_decay: 0.1, epsilon: 0.001 }, gradient_clipping: { value: 0.1 } }
            """,
        ["batch-norm"] =
            Inputs
            + Bought
            + "combiner: { hidden: [4], normalization: batch }\n"
            + Steps
            + Sgd
            + " }",
        ["dropout"] =
            Inputs + Bought + "combiner: { hidden: [8], dropout: 0.5 }\n" + Steps + Sgd + " }",
        ["cnn"] = Image("cnn, channels: [4], hidden: [], batch_norm: false") + Label + Small,
        ["resnet"] = Image("resnet, channels: [2, 4], blocks: 1") + Label + Small,
        ["contrastive"] =
            Image("cnn, channels: [4], hidden: [], batch_norm: false")
            + $"output_features: [{{ name: code, type: representation }}]\n{Steps}{Sgd} }}",
        ["newton"] = Inputs + Bought + "trainer: { optimizer: { type: newton } }",
        ["ensemble"] = $$"""
            {{Inputs}}{{Bought}}
            cross_validation: 2
            model_type: ensemble
            members:
              - { model_type: trees, trees: { num_iterations: 2, min_data_in_leaf: 4 } }
              - { combiner: { hidden: [4] }, {{Steps}}{{Sgd}} } }
            """,
        ["resumed"] = Inputs + Bought + Small + "checkpoints: { every_steps: 1 }",
        ["fine-tuning"] = $$"""
            {{Inputs}}{{Outputs}}{{Steps}}{{Sgd}} }
            start_from: { model: before@1, rates: { inputs: 0 } }
            rows: new
            distillation: 1
            consolidation: 10
            """,
        ["online"] =
            Inputs
            + Bought
            + Small.Replace("epochs: 1, ", "")
            + "online: { topic: t, events: 40, window: 200 }",
        ["online-continued"] = $$"""
            {{Inputs}}{{Bought}}
            trainer: { batch_size: 20, {{Sgd}} }
            start_from: before@1
            online: { topic: t, events: 40, window: 200 }
            """,
        ["leader"] = Inputs + Bought + Small + "workers: { count: 2, steps: 1 }",
        ["follower"] = Inputs + Bought + Small + "workers: { count: 2, encoding: float32 }",
        ["graph"] = Graph + Label,
        ["graph-images"] = Graph + Label,
        ["graph-lora"] = Graph + Label + "lora: 2\ndistillation: 1",
        ["graph-new-head"] =
            Graph
            + "output_features: [{ name: label, type: category }, { name: is_cat, type: binary }]",
        ["graph-private"] =
            Graph
            + Label
            + "privacy: { epsilon: 1, columns: { label: { values: [ant, bee, cat] } } }",
        ["graph-online"] =
            "input_features: all\nstart_from: imported\n"
            + Label
            + "trainer: { batch_size: 4, optimizer: { type: sgd, learning_rate: 0.05 } }\n"
            + "online: { topic: t, events: 12 }",
        ["graph-folds"] = Graph + Label + "cross_validation: 2",
        ["graph-leader"] = Graph + Label + "workers: { count: 2, steps: 1 }",
    };

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    /// <summary>Asserts that the arrays of the given kinds are the same, up to rounding.</summary>
    public static void AssertSameArrays(
        TrainingOutcome expected,
        TrainingOutcome actual,
        params string[] kinds
    )
    {
        var others = SafetensorsFile.Read(actual.WeightsPath);
        var arrays = SafetensorsFile
            .Read(expected.WeightsPath)
            .Tensors.Where(array => kinds.Contains(array.Name.Split('.')[^1]))
            .ToList();

        Assert.NotEmpty(arrays);
        foreach (var array in arrays)
        {
            var values = others.Get(array.Name).AsSingles().ToArray();
            var difference = values
                .Zip(array.AsSingles().ToArray(), (a, b) => Math.Abs(a - b))
                .Max();
            Assert.True(difference < 2e-5, $"{array.Name} differs by {difference}.");
        }
    }

    /// <summary>Asserts that two trainings ended with the same weights and metrics, up to rounding.</summary>
    public static void AssertSame(TrainingOutcome expected, TrainingOutcome actual)
    {
        AssertSameArrays(expected, actual, "weight", "bias", "running_mean", "running_var");

        foreach (var (first, second) in expected.Evaluations.Zip(actual.Evaluations))
        {
            Assert.Equal(first.Examples, second.Examples);
            foreach (
                var (metric, value) in first.Metrics.Where(pair => pair.Key is "loss" or "accuracy")
            )
                Assert.Equal(value, second.Metrics[metric], 1e-4);
        }
    }

    /// <summary>Trains one path. The runs that it starts from or resumes are trained on the CPU.</summary>
    public TrainingOutcome Train(string path, TorchTrainingOptions? options = null)
    {
        var dataset = DatasetOf(path);
        var job = Job(Configs[path]);
        var rounds = new Rounds();

        if (path is "fine-tuning" or "online-continued")
        {
            var earlier = Examples.Customers(MemoryDataset.OfVersions(10));
            var outputs = path is "fine-tuning" ? Outputs : Bought;
            var config = $"model: m\ndataset: memory\n{Inputs}{outputs}{Small}";
            using var observer = new RecordingObserver();
            job = job with
            {
                Start = TrainingBench.StartOf(_bench.Train(earlier, config, observer), earlier),
            };
        }
        if (path.StartsWith("graph", StringComparison.Ordinal))
            job = job with { Start = GraphOf(path).Import(_bench) };
        if (path is "resumed")
            job = job with { ResumeFrom = Run(Job(Configs[path]), null).Checkpoint };
        if (path is "leader" or "graph-leader")
            job = job with { Part = new TrainingPart(0, 2) };
        if (path is "follower")
        {
            rounds.Weights = Run(Job(Inputs + Bought + Small), null).Outcome.WeightsPath;
            job = job with { Part = new TrainingPart(1, 2) };
            return Run(job, options).Outcome with { WeightsPath = rounds.Weights };
        }
        return Run(job, options).Outcome;

        TrainingJob Job(string config) =>
            _bench.Job(dataset, $"model: m\ndataset: memory\n{config}");

        (TrainingOutcome Outcome, string? Checkpoint) Run(
            TrainingJob input,
            TorchTrainingOptions? with
        )
        {
            using var observer = new RecordingObserver();
            var engine = TrainingBench.Engine(dataset, with);
            var outcome = engine.Train(input, observer, rounds, new Events());
            return (outcome, observer.Checkpoints.FirstOrDefault().Path);
        }
    }

    private static MemoryDataset DatasetOf(string path) =>
        path switch
        {
            "cnn" or "resnet" or "contrastive" or "graph-images" => Examples.Corners(
                2 * BatchSize,
                6,
                6
            ),
            "leader" or "follower" => Examples.Customers(4 * BatchSize, 10, 10),
            "fine-tuning" => Examples.Customers(MemoryDataset.OfVersions(10, 50)),
            _ when path.StartsWith("graph", StringComparison.Ordinal) => TinyGraph.Texts(
                new MemoryDataset(2 * BatchSize, 10, 10)
            ),
            _ => Examples.Customers(2 * BatchSize, 10, 10),
        };

    private static TinyGraph GraphOf(string path) =>
        path switch
        {
            "graph-images" => TinyGraph.Convolutional(Examples.Side, 4),
            "graph-new-head" => TinyGraph.Encoder(),
            _ => TinyGraph.Encoder(3),
        };

    private static string Image(string encoder) =>
        $"input_features: [{{ name: image, type: image, encoder: {{ type: {encoder} }} }}]\n";

    private sealed class Rounds : ITrainingRounds
    {
        /// <summary>The file that was exchanged last: the leader's weights or the follower's change.</summary>
        public string Weights { get; set; } = "";

        public void Open(RoundStart round) => Weights = round.Path;

        public IReadOnlyList<string> Collect(int round, CancellationToken stop) =>
            [OtherSlot.Write(Weights, 1, round)];

        public RoundStart? Next(int after, CancellationToken stop) =>
            after == 0 ? new RoundStart(1, 0, 2, Weights) : null;

        public void Send(int round, string path) => Weights = path;
    }

    private sealed class Events : ITrainingEvents
    {
        public TrainingEventBatch Next(string position, int max, CancellationToken stop) =>
            new(
                [
                    .. Enumerable
                        .Range(0, max)
                        .Select(i =>
                            JsonSerializer.Serialize(
                                new
                                {
                                    age = 20 + i,
                                    city = "Rom",
                                    bought = i % 3 == 0,
                                    input_ids = new[] { 1 + (i % 2), 5, 6, 0, 0, 0 },
                                    attention_mask = (int[])[1, 1, 1, 0, 0, 0],
                                    label = i % 2 == 0 ? "cat" : "ant",
                                }
                            )
                        ),
                ],
                $"{max}",
                0
            );

        public void Publish(TrainingOutcome outcome, CancellationToken stop) { }
    }
}
