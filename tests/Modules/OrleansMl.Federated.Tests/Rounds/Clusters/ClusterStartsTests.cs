using OrleansMl.Federated.Aggregation;
using OrleansMl.Updates.Codecs;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Tests.Rounds.Clusters;

public sealed class ClusterStartsTests : IDisposable
{
    private const int Size = 70_001;

    private static readonly UpdateLayout One = UpdateLayout.Of([
        new ParameterSpec("w", [Size], true),
        new ParameterSpec("b", [2], true),
    ]);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-starts-");

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void The_initial_models_differ_slightly_and_their_mean_is_the_start_model(int clusters)
    {
        var start = Start(i => MathF.Sin(i + 1));

        var made = SafetensorsFile.Read(Write(start, clusters, seed: 7));

        var models = Enumerable.Range(0, clusters).Select(c => Model(made, c)).ToArray();
        for (var i = 0; i < Size; i++)
        {
            var begun = MathF.Sin(i + 1);
            var values = models.Select(model => model[i]).ToArray();
            Assert.Equal(begun, values.Average(), 1e-6);
            // No weight changes sign, so variances stay positive.
            Assert.All(values, value => Assert.InRange(value / begun, 0.6, 1.4));
        }
        var difference = Math.Sqrt(
            Enumerable.Range(0, Size).Average(i => Math.Pow(models[0][i] - models[1][i], 2))
        );
        // Two independent changes of a tenth, of weights whose deviation is the sine's.
        Assert.InRange(difference, 0.095, 0.105);
        Assert.Equal(3, made.Get("batches").Data.Span[0]);
    }

    [Fact]
    public void The_same_seed_gives_the_same_file()
    {
        var start = Start(i => MathF.Cos(i));

        var bytes = File.ReadAllBytes(Write(start, 2, seed: 7));

        Assert.Equal(bytes, File.ReadAllBytes(Write(start, 2, seed: 7)));
        Assert.NotEqual(bytes, File.ReadAllBytes(Write(start, 2, seed: 8)));
    }

    [Fact]
    public void Weights_that_are_all_0_are_rejected()
    {
        var start = Start(_ => 0);

        var error = Assert.Throws<InvalidDataException>(() => Write(start, 2, seed: 7));

        Assert.Contains("All initial weights are 0", error.Message);
    }

    [Fact]
    public void Each_model_is_written_with_its_original_tensor_names()
    {
        var all = Write(Start(i => i + 1), 3, seed: 7);
        var made = SafetensorsFile.Read(all);
        for (var cluster = 0; cluster < 3; cluster++)
        {
            var path = Path.Combine(_folder.FullName, $"model-{cluster}");

            WeightsFile.WriteModel(all, path, cluster);

            var model = SafetensorsFile.Read(path);
            Assert.Equal(["batches", "w", "b"], model.Tensors.Select(tensor => tensor.Name));
            Assert.Equal(Model(made, cluster), model.Get("w").AsSingles().ToArray());
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static float[] Model(SafetensorsFile file, int cluster) =>
        file.Get(ClusterTensors.Prefix(cluster) + "w").AsSingles().ToArray();

    private string Start(Func<int, float> value)
    {
        var path = Path.Combine(_folder.FullName, "start");
        new SafetensorsFile(
            [
                new SafetensorsTensor(
                    "batches",
                    SafetensorsType.I64,
                    [],
                    new byte[] { 3, 0, 0, 0, 0, 0, 0, 0 }
                ),
                SafetensorsTensor.Of("w", [Size], [.. Enumerable.Range(0, Size).Select(value)]),
                SafetensorsTensor.Of("b", [2], [value(0), value(1)]),
            ],
            new Dictionary<string, string>()
        ).Write(path);
        return path;
    }

    private string Write(string start, int clusters, long seed)
    {
        var path = Path.Combine(_folder.FullName, $"all-{clusters}-{seed}");
        ClusterStarts.Write(start, One, clusters, seed, path);
        return path;
    }
}
