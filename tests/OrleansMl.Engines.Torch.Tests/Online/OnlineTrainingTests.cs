using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.FineTuning;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Online;

public sealed class OnlineTrainingTests : IDisposable
{
    private const string Config = """
        model: people
        dataset: memory
        input_features: [{ name: age, type: number }, { name: city, type: category }]
        output_features: [{ name: old, type: binary }]
        combiner: { hidden: [] }
        online: { topic: people, events: 3000, version_every: 1000, window: 200 }
        checkpoints: { every_steps: 700 }
        """;

    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Each_event_is_evaluated_and_trained_on_once_despite_interruptions()
    {
        using var observer = new RecordingObserver();
        var whole = Train(new Events(Person), observer);
        var test = Assert.Single(whole.Evaluations);
        // An unlabeled event and one that is not a JSON object are skipped.
        Assert.Equal(3000 - 2, test.Examples);
        Assert.True(test.Metrics["accuracy"] > 0.93, $"{test.Metrics["accuracy"]}");

        Assert.Equal(
            Enumerable.Range(1, 15).Select(window => window * 200L),
            observer.Points.Where(point => point.Series == "validation").Select(point => point.Step)
        );

        // The first version has a checkpoint, since its events may be gone after a crash.
        var (path, events) = observer.Checkpoints[1];
        Assert.Equal(1000, events);
        var rest = new Events(Person);
        using var later = new RecordingObserver();
        var resumed = Train(rest, later, path);
        Assert.Equal(events, rest.First);
        Assert.Equal(test.Examples, resumed.Evaluations[0].Examples);
        Assert.InRange(test.Baseline["accuracy"], 0.4, 0.6);
        Assert.True(test.BeatsBaseline["old"]);
        Assert.Equal(test.Baseline["accuracy"], resumed.Evaluations[0].Baseline["accuracy"]);
        const string Absent =
            "Number of events (out of 3,000) that lacked each input: 2 for 'city', 1 for 'age'.";
        Assert.Contains(whole.Notes, note => note.Contains(Absent, StringComparison.Ordinal));
        Assert.Contains(resumed.Notes, note => note.Contains(Absent, StringComparison.Ordinal));
        Assert.Equal(test.Metrics["accuracy"], resumed.Evaluations[0].Metrics["accuracy"]);
        Assert.Equal(
            TrainingBench.Sha256(whole.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );
    }

    [Fact]
    public void Versions_are_registered_at_intervals_with_their_scores()
    {
        // A hand-over that is asked for after the last event comes too late.
        using var observer = new RecordingObserver { HandOverAfter = 3000 };
        var events = new Events(Person);
        Assert.False(Train(events, observer).HandedOver);
        Assert.Equal([1000L, 2000L], events.Versions.Select(version => version.Progress!.Step));
        Assert.All(events.Versions, version => Assert.True(File.Exists(version.OnnxPath)));
        Assert.All(events.Versions, version =>
            Assert.True(version.Evaluations[0].Metrics["accuracy"] > 0.9)
        );
    }

    [Fact]
    public void The_model_recovers_from_wrong_labels_once_correct_ones_return()
    {
        using var observer = new RecordingObserver();
        Train(new Events(i => Person(i, isWrong: i is >= 1500 and < 2100)), observer);
        double[] accuracies =
        [
            .. observer
                .Points.Where(point => point.Series == "validation")
                .Select(point => point.Values["accuracy"]),
        ];
        Assert.Contains(accuracies, accuracy => accuracy < 0.6);
        Assert.True(accuracies[^1] > 0.93, string.Join(' ', accuracies));
    }

    [Fact]
    public void A_warm_start_keeps_its_weights_until_the_data_drifts_and_resumes_exactly()
    {
        const int DriftAt = 200;
        const string Linear = """
            model: prices
            dataset: memory
            input_features: all
            output_features: [{ name: price, type: number }]
            """;
        const string Online = $$"""
            {{Linear}}
            start_from: before
            online: { topic: prices, events: 300, version_every: 50 }
            checkpoints: { every_steps: 1000 }
            """;
        var dataset = new MemoryDataset(560).Number("km", Km).Number("price", Price);
        using var first = new RecordingObserver();
        var start = _bench.Train(
            dataset,
            Linear + "\ncombiner: { hidden: [] }\ntrainer: { optimizer: { type: newton } }",
            first
        );
        using var observer = new RecordingObserver();

        var whole = Learn(null);
        var resumed = Learn(observer.Checkpoints[0].Path);

        var original = TrainingBench.Sha256(start.WeightsPath);
        Assert.Equal(
            [true, true, true, true, false, false],
            whole.Select(hash => hash == original)
        );
        Assert.NotEqual(whole[^2], whole[^1]);
        Assert.Equal(whole.Skip(1), resumed);

        List<string> Learn(string? checkpoint)
        {
            var events = new Events(i =>
                JsonSerializer.Serialize(
                    new { km = Km(i), price = Price(i) + (i < DriftAt ? 0 : 40) }
                )
            );
            var job = _bench.Job(
                dataset,
                Online,
                checkpoint,
                TrainingBench.StartOf(start, dataset)
            );
            var last = TrainingBench.Engine(dataset).Train(job, observer, events: events);
            TrainingOutcome[] versions = [.. events.Versions, last];
            Assert.All(versions, TrainingBench.CheckExport);
            return [.. versions.Select(version => TrainingBench.Sha256(version.WeightsPath))];
        }

        static double Km(int i) => i * 37 % 80;

        static double Price(int i) => Km(i) + (i * 3 % 7);
    }

    [Fact]
    public void Unreadable_events_and_unknown_values_are_reported()
    {
        using var observer = new RecordingObserver();
        var notes = Train(
            new Events(i =>
                i switch
                {
                    5 => """{"age":"1,5","city":"Bern","old":"false"}""",
                    6 => """{"age":"12.5","city":"Bern","old":"maybe"}""",
                    _ => Person(i),
                }
            )
            {
                Deleted = 7,
            },
            observer
        ).Notes;
        Assert.Contains(notes, note =>
            note.StartsWith("7 events were skipped because topic", StringComparison.Ordinal)
        );
        Assert.Contains(
            "Trained on 2,996 of 3,000 events from people; the others have a missing or unknown value for 'old', or a malformed value.",
            notes
        );
        Assert.Contains(
            "2 event values could not be parsed, so their events were skipped; the first was: age \"1,5\".",
            notes
        );
    }

    [Fact]
    public void A_model_that_is_no_better_than_the_majority_class_gets_a_note()
    {
        using var observer = new RecordingObserver();
        var events = new Events(i => i % 10 == 9 ? """{"old":true}""" : """{"old":false}""");

        var outcome = Train(events, observer);

        Assert.Equal(0.9, outcome.Evaluations[0].Baseline["accuracy"], 6);
        Assert.False(outcome.Evaluations[0].BeatsBaseline["old"]);
        Assert.Single(outcome.Notes, IsWarning);
        Assert.Single(events.Versions[0].Notes, IsWarning);

        static bool IsWarning(string note) =>
            note.Contains("'old' no better than a baseline", StringComparison.Ordinal);
    }

    [Fact]
    public void A_topic_without_usable_events_gives_no_version()
    {
        using var observer = new RecordingObserver();
        var events = new Events(i => $$"""{"Age":{{i}},"City":"Bern","Old":true}""");
        var rejected = Assert.Throws<InvalidInputException>(() => Train(events, observer));
        Assert.Equal(
            "None of the first 1,000 events from people could be used for training. Each of them has a missing value or an unknown class in a target column ('old'). Events must be JSON objects with the columns of memory@1.",
            rejected.Message
        );
        Assert.Empty(events.Versions);
    }

    [Fact]
    public void An_imported_graph_skips_events_with_invalid_token_ids_and_resumes_exactly()
    {
        const string Graph = """
            output_features: [{ name: label, type: category }]
            lora: 2
            trainer: { optimizer: { learning_rate: 0.05 } }
            online: { topic: texts, events: 300, version_every: 100, window: 50 }
            checkpoints: { every_steps: 150 }
            """;
        var dataset = TinyGraph.Texts(new MemoryDataset(30));
        var start = TinyGraph.Encoder(3).Import(_bench);
        var events = new Events(Text);
        using var observer = new RecordingObserver();

        var whole = TrainGraph(dataset, Graph, start, events, observer);
        var checkpoint = observer.Checkpoints[0].Path;
        var resumed = TrainGraph(dataset, Graph, start, new Events(Text), observer, checkpoint);

        Assert.Equal(300 - 4, whole.Evaluations[0].Examples);
        Assert.True(whole.Evaluations[0].Metrics["accuracy"] > 0.8);
        Assert.Equal(2, events.Versions.Count);
        Assert.All([.. events.Versions, whole], TrainingBench.CheckExport);
        Assert.Contains(
            "4 event values could not be parsed or are not valid inputs of the graph; the first was: input_ids 30.",
            resumed.Notes
        );
        Assert.Equal(
            TrainingBench.Sha256(whole.WeightsPath),
            TrainingBench.Sha256(resumed.WeightsPath)
        );

        static string Text(int i)
        {
            var rest = i switch
            {
                7 => "30,0,0,0,0",
                57 => "-1,0,0,0,0",
                207 => "5.5,0,0,0,0",
                208 => "5",
                _ => "5,6,0,0,0",
            };
            var label = ((string[])["cat", "ant", "bee"])[i % 3];
            return $$"""{"input_ids":[{{1 + (i % 3)}},{{rest}}],"attention_mask":[1,1,1,0,0,0],"label":"{{label}}"}""";
        }
    }

    [Theory]
    [InlineData("null")]
    [InlineData("1e39")]
    public void A_number_that_an_imported_graph_cannot_take_does_not_reach_its_weights(string value)
    {
        var dataset = new MemoryDataset(20)
            .Number("a", row => row % 2)
            .Number("b", row => row % 3)
            .Boolean("odd", row => row % 2 == 1);
        using var observer = new RecordingObserver();

        var outcome = TrainGraph(
            dataset,
            "output_features: [{ name: odd, type: binary }]\nonline: { topic: t, events: 20 }",
            TinyGraph.Table(1).Import(_bench),
            new Events(i => $$"""{"a":{{i % 2}},"b":{{(i == 3 ? value : "1")}},"odd":{{i % 2}}}"""),
            observer
        );

        TrainingBench.CheckExport(outcome);
        Assert.Contains(outcome.Notes, note =>
            note.StartsWith(
                "Trained on 19 of 20 events from t; the others have a missing or unknown value for 'odd', or a missing or invalid input",
                StringComparison.Ordinal
            )
        );
    }

    private TrainingOutcome TrainGraph(
        MemoryDataset dataset,
        string config,
        StartInput start,
        Events events,
        RecordingObserver observer,
        string? from = null
    ) =>
        TrainingBench
            .Engine(dataset)
            .Train(
                _bench.Job(
                    dataset,
                    $"model: m\ndataset: memory\ninput_features: all\nstart_from: imported\n{config}",
                    from,
                    start
                ),
                observer,
                events: events
            );

    private static string Person(int i) => Person(i, isWrong: false);

    private static string Person(int i, bool isWrong)
    {
        var age = i * 7919 % 80;
        return i switch
        {
            17 => """{"age":3}""",
            19 => "no object",
            _ => JsonSerializer.Serialize(
                new
                {
                    age,
                    city = i % 2 == 0 ? "Bern" : "Oslo",
                    old = (age > 40) ^ isWrong,
                }
            ),
        };
    }

    private TrainingOutcome Train(Events events, RecordingObserver observer, string? from = null)
    {
        var dataset = new MemoryDataset(100)
            .Number("age", row => row * 7919 % 80)
            .Text("city", row => row % 2 == 0 ? "Bern" : "Oslo")
            .Boolean("old", row => row * 7919 % 80 > 40);
        return new TorchTrainingEngine(dataset, TimeProvider.System).Train(
            _bench.Job(dataset, Config, from),
            observer,
            events: events
        );
    }

    /// <summary>A topic of one partition, whose positions are numbers.</summary>
    private sealed class Events(Func<int, string> eventAt) : ITrainingEvents
    {
        public long? First { get; private set; }

        public long Deleted { get; init; }

        public List<TrainingOutcome> Versions { get; } = [];

        public TrainingEventBatch Next(string position, int max, CancellationToken stop)
        {
            var from = position == "earliest" ? 0 : int.Parse(position);
            First ??= from;
            return new TrainingEventBatch(
                [.. Enumerable.Range(from, max).Select(eventAt)],
                $"{from + max}",
                from == 0 ? Deleted : 0
            );
        }

        public void Publish(TrainingOutcome outcome, CancellationToken stop) =>
            Versions.Add(outcome);
    }
}
