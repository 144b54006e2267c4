namespace OrleansMl.Cli.Tests;

public sealed class InstalledExamplesTests : IDisposable
{
    private readonly DirectoryInfo _program = Directory.CreateTempSubdirectory("oml-examples-");

    public void Dispose() => _program.Delete(recursive: true);

    [Fact]
    public void An_installed_example_is_found_unless_its_path_names_the_output()
    {
        var file = Path.Combine(_program.CreateSubdirectory("examples/images").FullName, "a.yaml");
        File.WriteAllText(file, "");

        var resolved = InstalledExamples.Resolve(
            ["examples/images/a.yaml", "examples/b.yaml", "--output", "examples/images/a.yaml"],
            _program.FullName
        );

        Assert.Equal([file, "examples/b.yaml", "--output", "examples/images/a.yaml"], resolved);
    }
}
