using OrleansMl.Benchmarks.Training;
using OrleansMl.Client.Federated.Training;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Benchmarks.Federated;

/// <summary>Fashion-MNIST in memory: 60,000 training and 10,000 test images.</summary>
internal sealed class LearningData
{
    public const int Pixels = 784;

    private const int ScoredAtOnce = 1_250;

    private readonly float[] _pixels;
    private readonly int[] _classes;
    private readonly int _trainImages;

    public LearningData(string folder)
    {
        var images = new FashionMnist(folder, 60_000, validate: true);
        _trainImages = (int)images.Manifest.Statistics[0].Rows;
        var batch = images.ReadShard("", images.Manifest.Schema, ["image", "label"]).Single();
        _pixels = [.. batch.Columns[0].Pixels!.Select(pixel => (float)pixel)];
        _classes = [.. batch.Columns[1].Integers!.Select(label => (int)label)];
        var piece = Math.Min(ScoredAtOnce, _classes.Length - _trainImages);
        Tests =
        [
            .. Enumerable
                .Range(0, (_classes.Length - _trainImages) / piece)
                .Select(i => _trainImages + i * piece)
                .Select(first => new ExampleSet(
                    _pixels.AsMemory(first * Pixels, piece * Pixels),
                    Pixels,
                    _classes.AsMemory(first, piece)
                )),
        ];
    }

    /// <summary>The test images, in pieces of one size that threads may take.</summary>
    public IReadOnlyList<ExampleSet> Tests { get; }

    /// <summary>Partitions the training images among the devices.</summary>
    public ExampleSet[] Deal(int devices, bool sharded, long seed)
    {
        var classes = _classes.AsSpan(0, _trainImages);
        var parts = sharded
            ? Partitions.Shards(classes, devices, pieces: 2, seed)
            : Partitions.Even(_trainImages, devices, seed);
        return [.. parts.Select(Take)];
    }

    private ExampleSet Take(int[] images)
    {
        var pixels = new float[images.Length * Pixels];
        for (var i = 0; i < images.Length; i++)
            _pixels.AsSpan(images[i] * Pixels, Pixels).CopyTo(pixels.AsSpan(i * Pixels, Pixels));
        return new ExampleSet(pixels, Pixels, images.Select(image => _classes[image]).ToArray());
    }
}
