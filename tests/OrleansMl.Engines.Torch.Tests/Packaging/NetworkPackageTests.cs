using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Simulation;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.TestSupport.Training;
using static OrleansMl.Engines.Torch.Tests.Packaging.TestPackage;

namespace OrleansMl.Engines.Torch.Tests.Packaging;

/// <summary>Building a package compares its gradients with LibTorch's, so every case here is also a parity test.</summary>
public sealed class NetworkPackageTests : IDisposable
{
    private const string Color = "{ name: color, type: category }";
    private const string Photo =
        "{ name: photo, type: image, encoder: { type: pretrained, model: vision } }";
    private const string Convolutions =
        "{ name: photo, type: image, preprocessing: { height: 12, width: 12 }, encoder: { type: cnn, channels: [4, 4], batch_norm: true, hidden: [8] } }";

    private static readonly byte[][] Pixels =
    [
        .. Enumerable
            .Range(0, 3)
            .Select(color =>
                Enumerable
                    .Range(0, 12 * 12 * 3)
                    .Select(i => (byte)((i * 37 % 150) + (i % 3 == color ? 100 : 0)))
                    .ToArray()
            ),
    ];
    private static readonly InferenceTensor[] PhotoRequest =
    [
        Tensor(
            "photo",
            "BYTES",
            [3, 1],
            TensorValues.OfBytes([.. Pixels.Select(image => PngEncoder.Encode(image, 12, 12, 3))])
        ),
    ];
    private static readonly InferenceTensor[] Photos =
    [
        Tensor<byte>(
            "example/photo",
            "UINT8",
            [3, 12, 12, 3],
            [.. Pixels.SelectMany(image => image)]
        ),
        Tensor("target/class/color", "INT64", [3], 1L, 0, 2),
    ];

    private readonly TrainingBench _bench = new();
    private readonly LocalImagePack _pack;
    private readonly MemoryDataset _data;
    private readonly EncoderFile[] _encoders;

    public NetworkPackageTests()
    {
        using var writer = new ImagePackWriter(_bench.NewPath(), File.Create);
        _data = new MemoryDataset(48, 6, 6)
            .ImageFile("photo", row => writer.Add(RandomEncoders.Photo(row % 3, row), $"{row}.png"))
            .Text("note", row => RandomEncoders.Sentence(row % 3, row))
            .Text("color", row => RandomEncoders.Colors[row % 3])
            .Text("city", row => row % 5 == 0 ? null : $"city {row % 4}")
            .Text("tags", row => row % 2 == 0 ? "a;b" : "c")
            .Text("topics", row => row % 3 == 0 ? "x;y" : "z")
            .Number("size", row => row == 4 ? double.NaN : row % 7)
            .Number("loss", row => 30 + row)
            .Number("huge", row => 1e12 + row)
            .Integer("serial", row => 5_000_000_000 + row)
            .Integer("grade", row => row % 4)
            .Integer("floor", row => row % 5)
            .Boolean("accuracy", row => row % 3 == 0)
            .Boolean("member", row => row % 2 == 0)
            .Date("day", row => row * 31 * DateTransform.Hour)
            .Vector("point", 2, row => [row, row % 3]);
        _pack = writer.Complete();
        _encoders =
        [
            Pin("vision", RandomEncoders.WriteImageEncoder(_bench.NewPath())),
            Pin("language", RandomEncoders.WriteTextEncoder(_bench.NewPath())),
        ];
    }

    [Theory]
    [InlineData(
        "{ name: color, type: category, loss: { label_smoothing: 0.1, class_weights: { red: 3, blue: 0 } } }, { name: accuracy, type: binary, weight: 2, loss: { class_weights: balanced } }"
    )]
    [InlineData("{ name: grade, type: ordinal }, { name: topics, type: tags }")]
    [InlineData(
        "{ name: loss, type: number, loss: { type: huber } }, { name: huge, type: number }, { name: grade, type: number, loss: { type: mean_absolute } }"
    )]
    [InlineData(
        "{ name: low, column: loss, type: number, loss: { type: quantile, quantile: 0.1 } }, { name: high, column: loss, type: number, loss: { type: quantile, quantile: 0.9 } }"
    )]
    public void Every_input_type_and_loss_is_packaged(string outputs)
    {
        var trained = Train(
            "{ name: size, type: number }, { name: serial, type: number }, { name: city, type: category, encoder: { type: embedding } }, { name: floor, type: category, encoder: { type: one_hot } }, { name: member, type: binary }, { name: day, type: date }, { name: point, type: vector }, { name: note, type: text }, { name: tags, type: tags }",
            outputs,
            "combiner: { hidden: [8], dropout: 0.2, normalization: layer, activation: gelu }"
        );
        var request = GoldenSample.Parse(File.ReadAllBytes(trained.GoldenPath)).Inputs;

        var package = new TestPackage(_bench.NewPath(), StartOf(trained));

        package.AssertPredictsLike(
            StartOf(trained),
            request,
            [
                .. request.Zip(package.Manifest.Inputs, (tensor, input) =>
                    tensor with
                    {
                        Name = input.Tensor!,
                    }
                ),
            ]
        );
        Assert.Equal("day", package.Manifest.Inputs.Single(input => input.Date).Name);
        Assert.Contains("Dropout", package.Package.Operators);
        Assert.Equal(
            File.ReadAllBytes(trained.OnnxPath),
            File.ReadAllBytes(package.Register().OnnxPath)
        );
    }

    [Theory]
    [InlineData(Convolutions, "", "", 4, false)]
    [InlineData(Convolutions, "", "rates: { trunk: 0, heads: 0.5 }", 0, true)]
    [InlineData(Photo, "", "", 0, true)]
    [InlineData(Photo, "", "lora: 2", 0, false)]
    [InlineData(Photo, "", "rates: { inputs.photo: 0.1 }", 0, false)]
    [InlineData(Photo, "lora: 2", "", 0, false)]
    [InlineData(Photo, "lora: 2", "rates: { trunk: 0 }", 0, true)]
    public void A_round_becomes_a_version_that_the_next_job_starts_from(
        string input,
        string training,
        string keys,
        int statistics,
        bool hasFeatures
    )
    {
        var start = StartOf(Train(input, Color, training));
        var package = new TestPackage(_bench.NewPath(), start, keys, _encoders);
        package.AssertPredictsLike(start, PhotoRequest, Photos);
        var before = package.Run(package.Manifest.Training, Photos)["loss"][0];

        package.Train(Photos, steps: 5, rate: 0.01f);
        var version = package.Register();

        Assert.InRange(package.Run(package.Manifest.Training, Photos)["loss"][0], 0, before - 1e-4);
        Assert.Equal(
            (statistics, hasFeatures),
            (package.Manifest.Statistics.Count, package.Manifest.Features is not null)
        );
        package.AssertPredictsLike(version, PhotoRequest, Photos);
        new TestPackage(_bench.NewPath(), version, "", _encoders).AssertPredictsLike(
            version,
            PhotoRequest,
            Photos
        );
        TrainingBench.CheckExport(
            Train(
                input == Photo ? "{ name: photo, type: image }" : input,
                Color,
                $"start_from: before, {(keys == "lora: 2" ? keys : training)}",
                version
            )
        );
    }

    [Theory]
    [InlineData(Convolutions, "")]
    [InlineData(Photo, "")]
    [InlineData(Photo, "lora: 2")]
    public void A_gpu_slot_gives_the_devices_gradients_without_a_cpu_tensor(
        string input,
        string keys
    ) =>
        StrictPackage.AssertAgrees(
            new TestPackage(_bench.NewPath(), StartOf(Train(input, Color)), keys, _encoders),
            Photos
        );

    [Fact]
    public void Jobs_on_one_encoder_share_its_file()
    {
        var both = StartOf(
            Train(
                $"{Photo}, {{ name: size, type: number }}, {{ name: note, type: text, encoder: {{ type: pretrained, model: language }} }}",
                Color
            )
        );

        var frozen = new TestPackage(_bench.NewPath(), both, "", _encoders);
        var adapted = new TestPackage(
            _bench.NewPath(),
            StartOf(Train(Photo, Color)),
            "lora: 2",
            _encoders
        );

        Assert.Contains(Assert.Single(adapted.Manifest.Frozen), frozen.Manifest.Frozen);
        Assert.Equal(
            ["image", "tensor", "text"],
            frozen.Manifest.Inputs.Select(input => input.Type)
        );
    }

    [Fact]
    public void Frozen_statistics_stay_unchanged_and_a_negative_variance_still_predicts()
    {
        var package = new TestPackage(
            _bench.NewPath(),
            StartOf(Train(Convolutions, Color)),
            "freeze_statistics: true"
        );
        var variance = package.Weights.FindIndex(weight =>
            weight.Name == package.Package.Variances[0]
        );
        var before = package.Weights[variance].Values.ToArray();

        package.Train(Photos, steps: 1, rate: 0.1f);
        Assert.Equal(before, package.Weights[variance].Values.ToArray());

        package.Weights[variance] = package.Weights[variance] with
        {
            Values = Array.ConvertAll(before, _ => -0.5f),
        };
        package.AssertPredictsLike(package.Register(), PhotoRequest, Photos);
    }

    [Theory]
    [InlineData(Convolutions, "", "lora: 2", "model.lora: before@1 is neither imported")]
    [InlineData(
        Convolutions,
        "",
        "rates: { head: 0 }",
        "model.rates.head: the network has no trainable part"
    )]
    [InlineData(Photo, "lora: 2", "lora: 4", "would discard those weights")]
    public void Keys_that_do_not_fit_are_rejected(
        string input,
        string training,
        string keys,
        string message
    )
    {
        var start = StartOf(Train(input, Color, training));
        Assert.Contains(
            message,
            Assert
                .Throws<InvalidInputException>(() =>
                    new TestPackage(_bench.NewPath(), start, keys, _encoders)
                )
                .Message
        );
    }

    public void Dispose() => _bench.Dispose();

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

    private WarmStartInput StartOf(TrainingOutcome outcome) =>
        TrainingBench.StartOf(outcome, _data);

    private TrainingOutcome Train(
        string inputs,
        string outputs,
        string keys = "",
        StartInput? start = null
    )
    {
        using var observer = new RecordingObserver();
        var job = _bench.Job(
            _data,
            $"{{ model: m, dataset: memory, input_features: [{inputs}], output_features: [{outputs}], trainer: {{ epochs: 2, batch_size: 16, optimizer: {{ type: adam }} }}, {keys} }}",
            start: start
        );
        return TrainingBench
            .Engine(_data)
            .Train(
                job with
                {
                    Encoders = _encoders,
                    ImagePacks = [_pack],
                    Diagnoses = false,
                    IsTrial = true,
                },
                observer
            );
    }
}
