using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Search;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Engines.Torch.Tests.Acceleration;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.TestSupport.Training;

namespace OrleansMl.Engines.Torch.Tests.Pretrained;

public sealed class FrozenEncoderTests : IDisposable
{
    private const string Photo =
        "{ name: photo, type: image, encoder: { type: pretrained, model: vision } }";
    private const string Note =
        "{ name: note, type: text, encoder: { type: pretrained, model: language } }";

    private readonly TrainingBench _bench = new();
    private readonly string _cache;
    private readonly LocalImagePack _pack;
    private readonly string[] _photos;
    private readonly EncoderFile[] _encoders;
    private TorchTrainingOptions? _gpu;

    public FrozenEncoderTests()
    {
        _cache = _bench.NewPath();
        using var writer = new ImagePackWriter(_bench.NewPath(), File.Create);
        _photos =
        [
            .. Enumerable
                .Range(0, 120)
                .Select(row => writer.Add(RandomEncoders.Photo(ColorOf(row), row), $"{row}.png")),
        ];
        _pack = writer.Complete();
        _encoders =
        [
            Pin("vision", RandomEncoders.WriteImageEncoder(_bench.NewPath())),
            Pin("language", RandomEncoders.WriteTextEncoder(_bench.NewPath())),
        ];
    }

    [Theory]
    [InlineData("cross_validation: 3", 13)]
    [InlineData("combiner: { type: concat, hidden: [16] }, trainer: { epochs: 10 }", 21)]
    [InlineData("combiner: { type: kernel }", 18)]
    [InlineData("model_type: trees, trees: { num_iterations: 10, min_data_in_leaf: 5 }", 21)]
    [InlineData(
        "model_type: ensemble, members: [{ model_type: trees }, { model_type: network }]",
        13
    )]
    public void Every_model_type_exports_one_file_that_takes_photos_texts_and_columns(
        string model,
        int opset
    )
    {
        _encoders[1] = Pin("language", RandomEncoders.WriteTextEncoder(_bench.NewPath(), opset));
        const string Words =
            "{ name: words, column: note, type: text, preprocessing: { hash_buckets: 16 } }";

        var outcome = Train(
            Data(80, 40),
            $"{Photo}, {{ name: size, type: number }}, {Note}, {Words}",
            model
        );

        Assert.Equal(1, Accuracy(outcome));
        Assert.Equal(
            [true, false, true, false],
            outcome.Signature!.Inputs.Select(input => input.Preprocessed)
        );
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void A_GPU_slot_embeds_photos_and_texts_on_its_device_in_batches()
    {
        List<long> batches = [];
        var strict = StrictAccelerator.Options;
        _gpu = strict with
        {
            AfterForward = rows =>
            {
                batches.Add(rows);
                strict.AfterForward!(rows);
            },
        };

        var outcome = Train(
            Data(80),
            $"{Photo}, {Note}",
            "model_type: trees, trees: { num_iterations: 10, min_data_in_leaf: 5 }"
        );

        Assert.Equal([16L, 32, 32, 80], batches.Order());
        Assert.Contains("vision@1 ran on cuda:0.", outcome.Notes);
        Assert.Contains("language@1 ran on cuda:0.", outcome.Notes);
        Assert.Equal(1, Accuracy(outcome));
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void A_warm_start_inherits_the_encoder_and_embeds_only_the_photos_of_a_new_class()
    {
        var start = TrainingBench.StartOf(Train(Data(80), Photo), Data(80));

        var outcome = Train(
            Data(80, 40),
            "{ name: photo, type: image }",
            "start_from: before, rows: new",
            start
        );

        Assert.Contains("Embeddings of 'photo': 40 computed, 80 reused.", outcome.Notes);
        Assert.Equal(3, outcome.Signature!.ClassLabels.Count);
        Assert.Equal(1, Accuracy(outcome));
        TrainingBench.CheckExport(outcome);
    }

    [Fact]
    public void A_run_counts_the_texts_that_its_encoder_truncates()
    {
        var data = Data(80)
            .Text("essay", row =>
                string.Join(
                    ' ',
                    Enumerable.Repeat(RandomEncoders.Colors[ColorOf(row)], row < 5 ? 17 : 3)
                )
            );

        var outcome = Train(
            data,
            "{ name: essay, type: text, encoder: { type: pretrained, model: language } }"
        );

        Assert.Contains(
            "The encoder language@1 reads at most 16 tokens, so it truncates 5 of the 80 texts of 'essay'.",
            outcome.Notes
        );
    }

    [Fact]
    public void Damaged_cache_entries_are_computed_again_and_give_the_same_model()
    {
        var first = Train(Data(80), Photo);
        var entries = Directory.GetDirectories(_cache).SelectMany(Directory.GetFiles).ToList();
        File.WriteAllBytes(entries[0], File.ReadAllBytes(entries[0])[..40]);
        File.WriteAllBytes(entries[1], [.. File.ReadAllBytes(entries[1])[..^4], 0, 0, 0, 0]);

        var second = Train(Data(80), Photo);

        Assert.Contains("Embeddings of 'photo': 2 computed, 78 reused.", second.Notes);
        Assert.Equal(TrainingBench.Sha256(first.OnnxPath), TrainingBench.Sha256(second.OnnxPath));
    }

    [Fact]
    public void Another_encoder_of_the_same_name_reuses_neither_embeddings_nor_weights()
    {
        var start = TrainingBench.StartOf(Train(Data(80), Photo), Data(80));
        _encoders[0] = Pin("vision", RandomEncoders.WriteImageEncoder(_bench.NewPath(), seed: 5));

        Assert.Contains(
            "Embeddings of 'photo': 80 computed, 0 reused.",
            Train(Data(80), Photo).Notes
        );
        var error = Assert.Throws<InvalidInputException>(() =>
            Train(Data(80), Photo, "start_from: before", start)
        );
        Assert.Contains("was trained on the embeddings of vision@1", error.Message);
    }

    [Fact]
    public void An_unwritable_cache_is_reported_and_does_not_fail_the_run()
    {
        File.WriteAllText(_cache, "not a folder");

        Assert.Contains(Train(Data(80), Note).Notes, note =>
            note.Contains("could not be cached", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Embedding_can_be_stopped_and_a_handover_keeps_the_finished_rows()
    {
        using var stopping = new RecordingObserver { StopAfter = 0 };
        using var leaving = new RecordingObserver { HandOverAfter = 0 };

        Assert.ThrowsAny<OperationCanceledException>(() =>
            Train(Data(80), Photo, observer: stopping)
        );
        Assert.True(Train(Data(80), Photo, observer: leaving).HandedOver);

        Assert.Equal("embedding 'photo': 0 of 80 rows", leaving.Progress[0].Preparation);
        Assert.Contains(
            "Embeddings of 'photo': 16 computed, 64 reused.",
            Train(Data(80), Photo).Notes
        );
    }

    [Theory]
    [InlineData(
        "{ name: note, type: text, encoder: { type: pretrained, model: vision } }",
        "",
        "vision@1 encodes images"
    )]
    [InlineData(
        "{ name: note, type: text, preprocessing: { ngrams: 2 }, encoder: { type: pretrained, model: language } }",
        "",
        "its own preprocessing"
    )]
    [InlineData(Note, "online: { topic: notes }", "online training does not support")]
    [InlineData(
        Note,
        "privacy: { epsilon: 1, delta: 0.00001 }",
        "private training does not support"
    )]
    public void Unsupported_combinations_are_rejected(string input, string keys, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<InvalidInputException>(() => Train(Data(80), input, keys)).Message
        );

    [Fact]
    public void A_short_automatic_search_begins_with_a_regularized_linear_probe()
    {
        var data = Data(80, 40).Manifest;
        var search = new SearchDocument
        {
            Dataset = "memory",
            Targets = ["color"],
            Except = ["note"],
            Budget = TimeSpan.FromSeconds(1),
        }.WithEncoders([_encoders[0].Encoder]);

        var space = SearchSubject.SpacesOf(search, data, "m")[0].Space;

        var config = SearchSubject.ConfigOf(space);
        Assert.Equal(["vision@1"], config.EncoderReferences);
        Assert.Equal(OptimizerKind.Adam, config.Trainer.Optimizer.Kind);
        Assert.InRange(config.Trainer.Optimizer.WeightDecay, 0.01, 0.1);
    }

    public void Dispose() => _bench.Dispose();

    private static int ColorOf(int row) => row < 80 ? row % 2 : 2;

    private static double Accuracy(TrainingOutcome outcome) =>
        outcome.Evaluations.Single(evaluation => evaluation.Split == "test").Metrics["accuracy"];

    private static EncoderFile Pin(string name, string path) =>
        new(
            new PinnedEncoder
            {
                Reference = name,
                Version = new ModelVersionId(name, 1),
                Onnx = ArtifactId.Parse(TrainingBench.Sha256(path)),
                Signature = TrainingBench.Reference.ReadSignature(path),
            },
            path
        );

    private MemoryDataset Data(params int[] versions) =>
        MemoryDataset
            .OfVersions(versions)
            .ImageFile("photo", row => _photos[row])
            .Text("note", row => row == 3 ? null : RandomEncoders.Sentence(ColorOf(row), row))
            .Number("size", row => row % 7)
            .Text("color", row => RandomEncoders.Colors[ColorOf(row)]);

    private TrainingOutcome Train(
        MemoryDataset data,
        string inputs,
        string keys = "",
        StartInput? start = null,
        RecordingObserver? observer = null
    )
    {
        using var quiet = new RecordingObserver();
        var config =
            $"{{ model: m, dataset: memory, input_features: [{inputs}], output_features: [{{ name: color, type: category }}], {keys} }}";
        var job = _bench.Job(data, config, start: start) with
        {
            Encoders = _encoders,
            ImagePacks = [_pack],
            EmbeddingCacheDirectory = _cache,
            EmbeddingCacheBytes = 1 << 30,
            Cores = 2,
            Device = _gpu is null ? "cpu:0" : "cuda:0",
        };
        return TrainingBench.Engine(data, _gpu).Train(job, observer ?? quiet);
    }
}
