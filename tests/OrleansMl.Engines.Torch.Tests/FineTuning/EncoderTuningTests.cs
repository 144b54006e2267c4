using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.TestSupport.Training;
using OrleansMl.Updates.Images;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Tests.FineTuning;

public sealed class EncoderTuningTests : IDisposable
{
    private const string Pixels = "{ name: photo, type: image }";
    private const string FrozenPhoto =
        "{ name: photo, type: image, encoder: { type: pretrained, model: vision } }";
    private const string Photo =
        "{ name: photo, type: image, encoder: { type: pretrained, model: vision, trainable: true } }";
    private const string Note =
        "{ name: note, type: text, encoder: { type: pretrained, model: language, trainable: true } }";
    private const string Size = "{ name: size, type: number }";
    private const string PhotoWeight = "inputs.photo.encoder.weight";

    private readonly TrainingBench _bench = new();
    private readonly LocalImagePack _pack;
    private readonly string[] _photos;
    private readonly EncoderFile[] _encoders;

    public EncoderTuningTests()
    {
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
    [InlineData($"{Size}, {Photo}, {Note}", "", true)]
    [InlineData($"{Note}, {Size}, {Photo}", "combiner: { hidden: [16] }", true)]
    [InlineData($"{Note}, {FrozenPhoto}", "cross_validation: 2", false)]
    [InlineData(FrozenPhoto, "lora: { rank: 2 }", true)]
    [InlineData(FrozenPhoto, "trainer: { augmentation: { horizontal_flip: true } }", false)]
    public void The_export_serves_raw_inputs_with_the_encoder_as_it_was_trained(
        string inputs,
        string keys,
        bool changesEncoder
    )
    {
        var outcome = Train(Data(80, 40), inputs, keys);

        CheckLearnsAndServes(outcome);
        Assert.Equal(
            changesEncoder,
            !Weights(outcome.OnnxPath, PhotoWeight)
                .SequenceEqual(Weights(_encoders[0].Path, "weight"))
        );
    }

    [Fact]
    public void The_head_is_fitted_before_the_first_step() =>
        CheckLearnsAndServes(Train(Data(80, 40), Note, "trainer: { max_steps: 1 }"));

    [Fact]
    public void Many_training_rows_are_scored_on_a_sample_with_a_note()
    {
        var data = MemoryDataset
            .OfVersions(4_000)
            .Text("note", row => $"{RandomEncoders.Sentence(row % 3, row)} {row}")
            .Text("color", row => RandomEncoders.Colors[row % 3]);

        var outcome = Train(data, Note, "trainer: { max_steps: 1 }");

        CheckLearnsAndServes(outcome);
        Assert.Equal(2_048, outcome.Evaluations.Single(each => each.Split == "train").Examples);
        Assert.Contains(outcome.Notes, note => note.Contains("sample of 2,048"));
    }

    [Theory]
    [InlineData(Photo, "")]
    [InlineData(Photo, "lora: 2")]
    public void A_warm_start_keeps_the_tuned_encoder_and_adds_a_class(string input, string keys)
    {
        var first = Train(Data(80), input, keys);

        var second = Train(
            Data(80, 40),
            Pixels,
            $"start_from: {{ model: before, rates: {{ inputs.photo: 0 }} }}, rows: new, {keys}",
            TrainingBench.StartOf(first, Data(80))
        );

        CheckLearnsAndServes(second);
        Assert.Equal(Weights(first.OnnxPath, PhotoWeight), Weights(second.OnnxPath, PhotoWeight));
    }

    [Fact]
    public void A_frozen_encoder_can_be_unfrozen_but_tuned_weights_are_never_discarded()
    {
        var frozen = Train(Data(80), FrozenPhoto);
        var tuned = Train(
            Data(80),
            Photo,
            "start_from: before",
            TrainingBench.StartOf(frozen, Data(80))
        );

        var error = Assert.Throws<InvalidInputException>(() =>
            Train(
                Data(80),
                FrozenPhoto,
                "start_from: before",
                TrainingBench.StartOf(tuned, Data(80))
            )
        );

        CheckLearnsAndServes(tuned);
        Assert.Contains("would discard those weights", error.Message);
    }

    [Theory]
    [InlineData(0, Pixels)]
    [InlineData(1, "{ name: note, type: text }")]
    public void An_imported_model_keeps_its_preprocessing_through_two_fine_tunings(
        int encoder,
        string input
    )
    {
        var imported = new ImportedGraphInput
        {
            Version = "before@1",
            OnnxPath = _encoders[encoder].Path,
            Signature = _encoders[encoder].Encoder.Signature,
        };
        var first = Train(Data(80), input, "start_from: before", imported);

        var second = Train(
            Data(80, 40),
            input,
            "start_from: before, rows: new",
            TrainingBench.GraphOf(first, Data(80))
        );

        CheckLearnsAndServes(second);
        Assert.True(Assert.Single(second.Signature!.Inputs).Preprocessed);
    }

    [Fact]
    public void A_resumed_run_gives_the_same_weights()
    {
        var job = Job(
            Data(80),
            $"{Photo}, {Note}",
            "trainer: { log_every_steps: 1, augmentation: { crop_padding: 1 } }"
        );
        using var leaving = new RecordingObserver { HandOverAfter = 5 };
        using var observer = new RecordingObserver();
        var engine = TrainingBench.Engine(Data(80));
        Assert.True(engine.Train(job, leaving).HandedOver);

        var resumed = engine.Train(
            job with
            {
                ScratchDirectory = _bench.NewPath(),
                ResumeFrom = leaving.Checkpoints[^1].Path,
            },
            observer
        );

        Assert.Equal(
            TrainingBench.Sha256(engine.Train(job, observer).OnnxPath),
            TrainingBench.Sha256(resumed.OnnxPath)
        );
    }

    [Fact]
    public void Texts_are_grouped_by_length_and_padded_to_the_longest_of_their_group()
    {
        using var scope = torch.NewDisposeScope();
        var ids = new TensorSignature
        {
            Name = "ids",
            Datatype = "INT64",
            Shape = [-1, -1],
        };
        var input = new GraphPreprocessing(ids, Mask: ids, TypeIds: null, PadId: 7);
        int[] lengths = [3, 2, 200, 2];
        var tokens = torch
            .tensor(
                lengths
                    .SelectMany(length =>
                        Enumerable
                            .Range(0, 256)
                            .Select(i => i < length ? 1f : TokenTransform.NoToken)
                    )
                    .ToArray()
            )
            .reshape(4, 256);

        Assert.Equal(
            [
                [1, 3, 0],
                [2],
            ],
            TokenBatches.Group([(input, tokens)])
        );
        Assert.Equal(
            [
                [1, 3],
                [0],
                [2],
            ],
            TokenBatches.Group([(input with { Mask = null }, tokens)])
        );
        Assert.Equal(
            [1f, 1, 1, 1, 1, 7],
            TokenBatches.Pad(input, tokens.narrow(0, 0, 2)).First().data<float>().ToArray()
        );
    }

    [Fact]
    public void Texts_are_scored_in_batches_by_length_and_returned_in_their_order()
    {
        var job = Job(Data(80), Note, "");
        var plan = TrainingPlanner.Plan(job.GetConfig(File.OpenRead), job.Dataset).Model;
        using var scope = torch.NewDisposeScope();
        var lengths = torch.tensor([1, 9, 2, 8, 1, 1, 2, 1]).unsqueeze(1);
        var tokens =
            torch.arange(9).ge(lengths).to(torch.ScalarType.Float32) * TokenTransform.NoToken;
        var inference = new SortedInference(plan, new MicroBatcher(torch.CPU), batchSize: 3);
        List<long[]> batches = [];

        var outputs = inference.Run(
            new Batch(8, [tokens], []),
            batch =>
            {
                var counts = batch.Features[0].ge(0).sum(1);
                batches.Add([.. counts.data<long>()]);
                return [counts];
            },
            TestContext.Current.CancellationToken
        );

        Assert.InRange(inference.WindowRows, 8, int.MaxValue);
        Assert.Equal([1, 9, 2, 8, 1, 1, 2, 1], outputs[0].data<long>().ToArray());

        // The largest unsorted batch has 12 tokens.
        Assert.Equal(
            [
                [1, 1, 1],
                [1, 2, 2],
                [8],
                [9],
            ],
            batches
        );
    }

    [Theory]
    [InlineData(Pixels, "trainer: { epochs: 2 }", "64 × 64")]
    [InlineData(
        "{ name: photo, type: image, preprocessing: { height: 8, width: 12 } }, " + Note,
        "",
        "8 × 12"
    )]
    [InlineData(
        "{ name: photo, type: image, preprocessing: { width: 8 } }",
        "cross_validation: 2",
        "8 × 8"
    )]
    public void The_built_in_cnn_trains_on_files_and_is_served_with_files(
        string inputs,
        string keys,
        string size
    )
    {
        var outcome = Train(Data(80, 40), inputs, keys);

        CheckLearnsAndServes(outcome);
        Assert.Equal(
            ColumnKind.ImageFile,
            TrainingBench.Reference.ReadSignature(outcome.OnnxPath).Inputs[0].Kind
        );
        Assert.Contains(outcome.Notes, note => note.Contains(size, StringComparison.Ordinal));
    }

    [Fact]
    public void Decoded_pixels_stay_out_of_the_table()
    {
        var (data, budget) = (Data(80), new MemoryBudget(1L << 30, 0.5));
        var job = Job(data, Pixels, "");
        var plan = TrainingPlanner.Plan(job.Config, job.Dataset);
        Directory.CreateDirectory(job.ScratchDirectory);
        using var observer = new RecordingObserver();
        using var placement = new TablePlacement(job, plan, budget, observer);
        var expected = new byte[64 * 64 * 3];
        ImageDecoder.Decode(
            RandomEncoders.Photo(ColorOf(5), 5),
            "photo",
            new ImageResize(64, 64),
            expected
        );

        var table = new TableLoader(data, placement) { Images = job.OpenImages() }
            .Load(plan.Model, job.Dataset, job.ShardPaths, observer.Stop)
            .Train;

        Assert.True(table.Bytes < expected.Length);
        Assert.Equal(
            expected,
            ((FeatureColumn.Image)table.Take([2, 5]).Features[0]).Pixels(1).ToArray()
        );
    }

    [Theory]
    [InlineData(Note, "combiner: { type: kernel }", "gradient descent")]
    [InlineData(Photo, "lora: { targets: [query] }", "no matrix product has 'query'")]
    [InlineData(Pixels, "online: { topic: photos }", "online training does not support")]
    [InlineData(
        "{ name: photo, type: image, preprocessing: { scaling: standardize } }",
        "",
        "no pixel statistics"
    )]
    public void Unsupported_settings_are_rejected(string input, string keys, string message) =>
        Assert.Contains(
            message,
            Assert.Throws<InvalidInputException>(() => Train(Data(80), input, keys)).Message
        );

    public void Dispose() => _bench.Dispose();

    private static int ColorOf(int row) => row < 80 ? row % 2 : 2;

    private static void CheckLearnsAndServes(TrainingOutcome outcome)
    {
        Assert.InRange(
            outcome.Evaluations.Single(evaluation => evaluation.Split == "test").Metrics[
                "accuracy"
            ],
            0.9,
            1
        );
        TrainingBench.CheckExport(outcome);
    }

    private static float[] Weights(string path, string name)
    {
        var model = OnnxModel.Read(() => File.OpenRead(path));
        return model.ReadFloats(model.Graph.Initializer.Single(tensor => tensor.Name == name));
    }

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

    // One long test text makes the golden rows run in two groups.
    private MemoryDataset Data(params int[] versions) =>
        MemoryDataset
            .OfVersions(versions)
            .ImageFile("photo", row => _photos[row])
            .Text("note", row =>
                row == 3
                    ? null
                    : RandomEncoders.Sentence(ColorOf(row), row)
                        + (row == 7 ? new string('!', 30) : "")
            )
            .Number("size", row => row % 7)
            .Text("color", row => RandomEncoders.Colors[ColorOf(row)]);

    private TrainingJob Job(MemoryDataset data, string inputs, string keys) =>
        _bench.Job(
            data,
            $"{{ model: m, dataset: memory, input_features: [{inputs}], output_features: [{{ name: color, type: category }}], {keys} }}"
        ) with
        {
            Encoders = _encoders,
            ImagePacks = [_pack],
        };

    private TrainingOutcome Train(
        MemoryDataset data,
        string inputs,
        string keys = "",
        StartInput? start = null
    )
    {
        using var observer = new RecordingObserver();
        return TrainingBench
            .Engine(data)
            .Train(Job(data, inputs, keys) with { Start = start }, observer);
    }
}
