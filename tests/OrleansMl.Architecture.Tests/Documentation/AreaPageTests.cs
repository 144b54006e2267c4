using Orleans;

namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>Checks that docs/contributing/add-a-task-type.md shows tested code, and that internals.md lists every grain.</summary>
public sealed class AreaPageTests
{
    [Fact]
    public void The_task_type_on_the_page_matches_the_tested_one() =>
        Assert.Contains(
            $"```csharp\n{Read("tests/OrleansMl.Grains.Tests/Work/CountWork.cs")}```",
            Read("docs/contributing/add-a-task-type.md")
        );

    [Fact]
    public void The_internals_page_names_every_grain()
    {
        var page = Read("docs/contributing/internals.md");
        var silent = House
            .Load("OrleansMl.Grains")
            .GetTypes()
            .Where(type => typeof(Grain).IsAssignableFrom(type) && !type.IsAbstract)
            .Select(type => type.Name)
            .Where(name => !page.Contains($"| `{name}` |", StringComparison.Ordinal));
        Assert.Empty(silent);
    }

    private static string Read(string path) =>
        File.ReadAllText(Path.Combine(SourceTree.Root, path));
}
