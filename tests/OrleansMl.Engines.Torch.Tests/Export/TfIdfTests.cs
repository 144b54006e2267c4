using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Export;

public sealed class TfIdfTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void Weights_equal_those_of_scikit_learn_on_the_training_rows()
    {
        var data = Texts(
            row =>
                row >= 20 ? "lost stolen"
                : row % 2 == 0 ? "my card lost"
                : "my card",
            test: 10
        );
        var text = TransformOf(
            _bench.Train(data, Config("ngrams: 1, character_ngrams: false"), _observer)
        );
        var features = new float[text.Width];

        text.Write("My card, lost LOST lost", features);

        // TfidfVectorizer(sublinear_tf=True), fitted to the first 20 rows.
        Assert.Equal(
            [0.268, 0.268, 0.925],
            features.Where(value => value != 0).Order().Select(value => value / TextTransform.Norm),
            (a, b) => Math.Abs(a - b) < 0.001
        );
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("character_ngrams: false", 0.5)]
    public void Character_ngrams_recognize_unseen_forms_of_a_word(string keys, double accuracy)
    {
        var data = Texts(
            row => (row % 2 == 0 ? "refund" : "deliver") + (row < 20 ? "ed" : "ing"),
            test: 10
        );

        var outcome = _bench.Train(data, Config(keys), _observer);

        Assert.Equal(
            accuracy,
            outcome.Evaluations.Single(e => e.Split == "test").Metrics["accuracy"]
        );
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("ngrams: 3, hash_buckets: 1500", "")]
    [InlineData("ngrams: 3, vocabulary_size: 40", "combiner: { hidden: [4] }")]
    [InlineData(
        "vocabulary_size: 300",
        "model_type: trees\ntrees: { min_data_in_leaf: 1, num_iterations: 5 }"
    )]
    [InlineData(
        "weighting: tfidf",
        "model_type: trees\ntrees: { min_data_in_leaf: 1, num_iterations: 5 }"
    )]
    [InlineData(
        "",
        "model_type: ensemble\nmembers: [{ model_type: trees }, { model_type: network }]"
    )]
    public void The_exported_graph_matches_training_in_a_batch_and_row_by_row(
        string keys,
        string more
    )
    {
        string?[] texts =
        [
            null,
            "",
            " ... ",
            "a",
            "ab",
            "line\r\nbreak\tand TAB",
            "Ärger im Büro",
            "日本語のテキスト",
            "ok 👍🏽👍🏽",
            new('x', 255),
            new('é', 257),
            string.Join(' ', Enumerable.Range(0, 2_000)),
            new string(' ', 300) + "late",
            ":-) $5 " + new string('y', 2_040) + "z ab",
            new string('ü', 512),
        ];
        var outcome = _bench.Train(
            new MemoryDataset(2 * texts.Length)
                .Text("text", row => texts[row % texts.Length])
                .Boolean("label", row => row % 2 == 0),
            Config(keys, more),
            _observer
        );

        var sample = GoldenSample.Parse(File.ReadAllBytes(outcome.GoldenPath));
        int[] ones = [.. Enumerable.Repeat(1, (int)sample.Inputs[0].Shape[0])];
        using var session = TrainingBench.Reference.Load(outcome.OnnxPath, outcome.Signature!);
        GoldenCheck.Verify(session, sample);
        foreach (
            var (inputs, outputs) in TensorBatches
                .Split(sample.Inputs, ones)
                .Zip(TensorBatches.Split(sample.Outputs, ones))
        )
            GoldenCheck.Verify(session, new GoldenSample(inputs, outputs));
    }

    // Each class has 40 words of its own. scikit-learn scores 1 with a vocabulary, and 0.5 with 4,096 buckets.
    [Theory]
    [InlineData("character_ngrams: false", 0.95, 1)]
    [InlineData("character_ngrams: false, hash_buckets: 4096", 0, 0.8)]
    public void A_vocabulary_finds_the_rare_words_of_long_texts(string keys, double min, double max)
    {
        var data = new MemoryDataset(100, test: 100)
            .Text("text", Article)
            .Text("label", row => $"topic{row % 4}");
        var job = _bench.Job(data, Config(keys, type: "category"));

        var outcome = TrainingBench.Engine(data).Train(job, _observer);

        Assert.InRange(
            outcome.Evaluations.Single(e => e.Split == "test").Metrics["accuracy"],
            min,
            max
        );

        static string Article(int row)
        {
            var random = new Random(row);
            return string.Join(
                ' ',
                Enumerable
                    .Range(0, 600)
                    .Select(i =>
                        i % 50 == 0 ? $"t{row % 4}w{random.Next(40)}" : $"w{random.Next()}"
                    )
            );
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("cross_validation: 2")]
    public void The_penalty_is_chosen_so_that_noisy_ratings_are_not_memorized(string more)
    {
        var data = new MemoryDataset(300, test: 300)
            .Text("text", row => $"{(row % 2 == 0 ? "good" : "bad")} {Words(row)}")
            .Number("label", row => (row % 2) + (2 * new Random(-row - 1_000).NextDouble()));

        var (tuned, weak) = (Train(""), Train("penalty: 1"));

        Assert.Contains(tuned.Notes, note => note.Contains("chose the L2 penalty"));
        Assert.DoesNotContain(weak.Notes, note => note.Contains("chose the L2 penalty"));
        Assert.InRange(R2(tuned) - R2(weak), 0.03, 1);

        TrainingOutcome Train(string penalty) =>
            _bench.Train(
                data,
                Config(
                    more: $"{more}\ntrainer: {{ optimizer: {{ type: newton, {penalty} }} }}",
                    type: "number"
                ),
                _observer
            );

        static double R2(TrainingOutcome outcome) =>
            outcome.Evaluations.Single(e => e.Split == "test").Metrics["r2"];

        static string Words(int row)
        {
            var random = new Random(row);
            return string.Join(' ', Enumerable.Range(0, 6).Select(_ => $"w{random.Next(300)}"));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_warm_start_keeps_the_features_of_its_version(bool isTfIdf)
    {
        var data = Texts(row => $"first {row % 2}");
        var first = TrainingBench
            .Engine(data)
            .Train(_bench.Job(data, isTfIdf ? Config() : Config("weighting: binary")), _observer);

        var second = _bench.Train(
            Texts(row => $"other words {row % 2}"),
            Config(more: "start_from: { model: before }\ntrainer: { epochs: 1 }"),
            _observer,
            start: TrainingBench.StartOf(first, data)
        );

        var (before, after) = (TransformOf(first), TransformOf(second));
        Assert.Equal(isTfIdf, before != new TextTransform(256));
        Assert.True(before.HasSameFeatures(after));
        Assert.Equal(before.Idf, after.Idf);
        Assert.Equal(before.Vocabulary, after.Vocabulary);
    }

    private static MemoryDataset Texts(Func<int, string?> text, int test = 0) =>
        new MemoryDataset(20, test: test).Text("text", text).Boolean("label", row => row % 2 == 0);

    private static string Config(string keys = "", string more = "", string type = "binary") =>
        $$"""
            model: m
            dataset: memory
            input_features: [{ name: text, type: text, preprocessing: { {{keys}} } }]
            output_features: [{ name: label, type: {{type}} }]
            {{more}}
            """;

    private static TextTransform TransformOf(TrainingOutcome outcome)
    {
        using var onnx = File.OpenRead(outcome.OnnxPath);
        return Assert.IsType<TextTransform>(PlanFile.Find(onnx)!.Inputs[0].Transform);
    }
}
