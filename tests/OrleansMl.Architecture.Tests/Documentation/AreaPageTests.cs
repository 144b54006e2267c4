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
    public void The_module_on_the_page_matches_the_tested_one() =>
        Assert.Contains(
            $"```csharp\n///{Read("tests/OrleansMl.Silo.Tests/Modules/Notes/NotesModule.cs").Split("///", 2)[1]}```",
            Read("docs/contributing/add-a-module.md")
        );

    [Fact]
    public void The_internals_page_or_a_modules_page_names_every_grain()
    {
        var silent = House
            .GrainProjectTypes.Where(type =>
                typeof(Grain).IsAssignableFrom(type) && !type.IsAbstract
            )
            .Where(type =>
                !Read(PageOf(type.Assembly.GetName().Name!))
                    .Contains($"| `{type.Name}` |", StringComparison.Ordinal)
            )
            .Select(type => type.Name);
        Assert.Empty(silent);
    }

    [Fact]
    public void Every_module_has_tests_and_a_page_of_at_most_600_words() =>
        Assert.All(House.Modules.Except(House.ModuleCores), module =>
        {
            Assert.InRange(
                Read(PageOf(module)).Split([' ', '\n']).Count(word => word.Any(char.IsLetter)),
                100,
                600
            );
            Assert.Contains(
                "<Project",
                Read($"tests/Modules/{module}.Tests/{module}.Tests.csproj")
            );
        });

    private static string PageOf(string project) =>
        House.Modules.Contains(project)
            ? $"src/Modules/{project}/README.md"
            : "docs/contributing/internals.md";

    private static string Read(string path) =>
        File.ReadAllText(Path.Combine(SourceTree.Root, path));
}
