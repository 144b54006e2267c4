namespace OrleansMl.Cli.Tests;

public sealed class InstalledExamplesTests : IDisposable
{
    private readonly DirectoryInfo _program = Directory.CreateTempSubdirectory("oml-examples-");

    public void Dispose() => _program.Delete(recursive: true);

    [Fact]
    public void An_example_is_found_by_its_current_path_and_by_that_of_earlier_releases()
    {
        var file = Path.Combine(_program.CreateSubdirectory("examples/images").FullName, "a.yaml");
        File.WriteAllText(file, "");

        var resolved = InstalledExamples.Resolve(
            [
                "examples/images/a.yaml",
                "examples/a.yaml",
                "examples/b.yaml",
                "--output",
                "examples/a.yaml",
            ],
            _program.FullName
        );

        Assert.Equal([file, file, "examples/b.yaml", "--output", "examples/a.yaml"], resolved);
    }
}
