using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Distributed;

public sealed class SharedTrainingTests : IDisposable
{
    private const string Config = """
        model: corners
        dataset: memory
        workers: { count: 3, steps: 4 }
        input_features: [{ name: image, type: image, encoder: { type: mlp, hidden: [16] } }]
        output_features: [{ name: label, type: category }]
        trainer: { epochs: 6, batch_size: 16, optimizer: { type: adam, learning_rate: 0.005 } }
        """;

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void The_arrival_order_of_weight_changes_has_no_effect()
    {
        var dataset = Examples.Corners(480, 60, 60);
        var (first, sums) = Lead(dataset, changes => changes);
        var (second, _) = Lead(dataset, changes => [.. changes.Reverse()]);
        Assert.True(sums > 10, $"{sums}");
        Assert.Equal(
            TrainingBench.Sha256(first.WeightsPath),
            TrainingBench.Sha256(second.WeightsPath)
        );
        // A third of the rows, all of the test.
        Assert.Equal([160L, 60L, 60L], first.Evaluations.Select(e => e.Examples));
        Assert.Contains(first.Notes, note => note.Contains("Only the first worker's 160 rows"));
        Assert.DoesNotContain(first.Notes, note => note.Contains("synchronization round"));
    }

    [Fact]
    public void Missed_rounds_are_reported_even_after_the_run_was_resumed()
    {
        var dataset = Examples.Corners(480, 60, 60);
        var engine = new TorchTrainingEngine(dataset, TimeProvider.System);
        var job = _bench.Job(dataset, Config) with { Part = new TrainingPart(0, 3) };
        // An epoch has rounds of 4, 4 and 2 steps; the second worker is absent in the first epoch.
        using var interrupted = new RecordingObserver { HandOverAfter = 30 };
        engine.Train(job, interrupted, new Others(changes => [changes[1]]));

        using var observer = new RecordingObserver();
        var outcome = engine.Train(
            _bench.Job(dataset, Config, interrupted.Checkpoints[^1].Path) with
            {
                Part = job.Part,
            },
            observer,
            new Others(changes => changes)
        );

        var note = Assert.Single(outcome.Notes, text => text.Contains("synchronization round"));
        Assert.StartsWith(
            "Some workers missed synchronization rounds, because their slots were lost or too slow. Out of 18 rounds, worker 2 missed 3.",
            note
        );
        Assert.Contains("includes 10 lost steps", note);
    }

    [Fact]
    public void Warm_up_steps_count_the_steps_of_all_slots()
    {
        var dataset = Examples.Corners(480, 60, 60);
        var config = Config.Replace(
            "epochs: 6",
            "max_steps: 30, log_every_steps: 1, schedule: { warmup_steps: 15 }",
            StringComparison.Ordinal
        );
        using var observer = new RecordingObserver();

        new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            _bench.Job(dataset, config) with
            {
                Part = new TrainingPart(0, 3),
            },
            observer,
            new Others(changes => changes)
        );

        var rates = observer
            .Points.Where(point => point.Series == "step")
            .Select(point => point.Values["learning_rate"]);
        Assert.Equal(
            [0.001, 0.002, 0.003, 0.004, 0.005],
            rates.Take(5).Select(rate => Math.Round(rate, 6))
        );
    }

    [Fact]
    public void A_slot_learns_from_new_rows_even_if_its_own_are_all_of_one_class()
    {
        const string First = """
            model: pairs
            dataset: memory
            input_features: [{ name: x, type: number }]
            combiner: { hidden: [4] }
            output_features: [{ name: label, type: category }]
            trainer: { max_steps: 2, batch_size: 4, log_every_steps: 1, optimizer: { type: adam } }
            """;
        using var observer = new RecordingObserver();
        var start = TrainingBench.StartOf(_bench.Train(Rows(100), First, observer), Rows(100));
        observer.Points.Clear();

        var grown = Rows(100, 100);
        var config =
            First + "\nstart_from: before@1\nrows: new\nreplay: 0\nworkers: { count: 3, steps: 1 }";
        var outcome = new TorchTrainingEngine(grown, TimeProvider.System).Train(
            _bench.Job(grown, config, start: start) with
            {
                Part = new TrainingPart(0, 3),
            },
            observer,
            new Others(changes => [])
        );

        var ownRows = outcome.Evaluations.Single(e => e.Split == "train").ConfusionMatrix;
        Assert.Single(ownRows, row => row.Sum() > 0);
        Assert.True(observer.Points.First(point => point.Series == "step").Values["loss"] > 0.1);

        // Seven of ten rows are training rows, and their classes take turns as the slots do.
        static MemoryDataset Rows(params int[] versions) =>
            MemoryDataset
                .OfVersions(versions)
                .Number("x", row => row % 7)
                .Text("label", row => $"class {((row / 10 * 7) + (row % 10)) % 3}");
    }

    private (TrainingOutcome Outcome, int Sums) Lead(
        MemoryDataset dataset,
        Func<IReadOnlyList<string>, IReadOnlyList<string>> order
    )
    {
        using var observer = new RecordingObserver();
        var rounds = new Others(order);
        var outcome = new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            _bench.Job(dataset, Config) with
            {
                Part = new TrainingPart(0, 3),
            },
            observer,
            rounds
        );
        return (outcome, rounds.Sums);
    }

    /// <summary>Other slots, whose changes depend on the round alone: a process trains one model at a time.</summary>
    private sealed class Others(Func<IReadOnlyList<string>, IReadOnlyList<string>> order)
        : ITrainingRounds
    {
        private string _weights = "";

        public int Sums { get; private set; }

        public void Open(RoundStart round) => _weights = round.Path;

        public IReadOnlyList<string> Collect(int round, CancellationToken stop)
        {
            Sums++;
            return order([
                .. Enumerable.Range(1, 2).Select(part => OtherSlot.Write(_weights, part, round)),
            ]);
        }

        public RoundStart? Next(int after, CancellationToken stop) =>
            throw new NotSupportedException();

        public void Send(int round, string path) => throw new NotSupportedException();
    }
}
