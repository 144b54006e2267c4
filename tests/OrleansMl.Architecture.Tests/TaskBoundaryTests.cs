using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

public sealed partial class TaskBoundaryTests
{
    [Fact]
    public void Only_the_folders_of_forecasts_read_a_horizon()
    {
        var readers = SourceTree
            .Files("*.cs")
            .Concat(SourceTree.Files("*.razor"))
            .Where(path => path.StartsWith("src/", StringComparison.Ordinal))
            .Where(path =>
                HorizonRead.IsMatch(File.ReadAllText(Path.Combine(SourceTree.Root, path)))
            )
            .ToList();

        Assert.NotEmpty(readers);
        Assert.All(readers, path =>
            Assert.True(
                path.Contains("/Forecasts/", StringComparison.Ordinal),
                $"{path} reads Horizon. Ask TaskRegistry.Of(signature) for the capability instead."
            )
        );
    }

    [GeneratedRegex(@"\.Horizon\b|\bHorizon:", RegexOptions.None, matchTimeoutMilliseconds: 10_000)]
    private static partial Regex HorizonRead { get; }
}
