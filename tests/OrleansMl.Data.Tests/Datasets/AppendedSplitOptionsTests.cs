using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Tests.Datasets;

public sealed class AppendedSplitOptionsTests
{
    [Theory]
    [InlineData(42, false)]
    [InlineData(7, true)]
    public async Task An_append_warns_if_it_changes_the_split_options(long seed, bool warns)
    {
        using var import = new Import();
        var parent = Import.Commit(await import.RunAsync(import.File("a.csv", "x,y\n1,2\n3,4\n")));

        var result = await import.RunAsync(
            new DatasetImportRequest
            {
                Name = "d",
                Files = [import.File("b.csv", "x,y\n5,6\n7,8\n")],
                Splits = new SplitPolicy { Seed = seed },
                AppendTo = parent,
            }
        );

        Assert.Equal(seed, result.Splits.Seed);
        Assert.Equal(
            warns,
            result.Reading.Any(note =>
                note.StartsWith("warning: this append changes the split", StringComparison.Ordinal)
            )
        );
    }
}
