using System.Text.Json;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Native;

namespace OrleansMl.Engines.Torch.Tests.Training;

/// <summary>
/// Compares the per-step losses of two seeded runs with files in <c>golden/</c>. A change to them affects every training run. If it is
/// intended, regenerate the files with <c>dotnet run --project tests/OrleansMl.Engines.Torch.Tests -- --explicit only --filter-method
/// "*Write_the_golden_files"</c>.
/// </summary>
public sealed class GoldenLossTests : IDisposable
{
    /// <summary>Relative tolerance. CPUs sum in different orders, and the differences compound over steps.</summary>
    private const double Tolerance = 2e-3;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };
    private readonly TrainingBench _bench = new();

    public void Dispose() => _bench.Dispose();

    [Theory]
    [InlineData("corners")]
    [InlineData("customers")]
    public void Losses_are_those_of_the_golden_file(string name)
    {
        var expected = JsonSerializer.Deserialize<SortedDictionary<string, double>>(
            File.ReadAllText(FileOf(name))
        )!;
        var actual = Losses(name);
        Assert.Equal(expected.Keys, actual.Keys);
        Assert.All(expected, pair =>
            Assert.InRange(actual[pair.Key] / pair.Value, 1 - Tolerance, 1 + Tolerance)
        );
    }

    [Fact(Explicit = true)]
    public void Write_the_golden_files()
    {
        foreach (var name in (string[])["corners", "customers"])
            File.WriteAllText(
                FileOf(name),
                JsonSerializer.Serialize(Losses(name), Indented) + "\n"
            );
    }

    private SortedDictionary<string, double> Losses(string name)
    {
        using var observer = new RecordingObserver();
        if (name == "corners")
            _bench.Train(Examples.Corners(90, 24), Configurations.Everything, observer);
        else
            _bench.Train(Examples.Customers(130, 30), Configurations.Table, observer);
        var losses = observer.Points.ToDictionary(
            point => $"{point.Step:D3} {point.Series}",
            point => point.Values["loss"]
        );
        return new SortedDictionary<string, double>(losses, StringComparer.Ordinal);
    }

    private static string FileOf(string name) =>
        Path.Combine(
            RepositoryRoot.Path,
            "tests/OrleansMl.Engines.Torch.Tests/golden",
            $"{name}.json"
        );
}
