using OrleansMl.Code.Notebooks;

namespace OrleansMl.Silo.Tests.Code;

public sealed class ExecutedNotebookTests
{
    [Fact]
    public void An_interrupted_save_leaves_only_the_previous_version()
    {
        var outputs = Directory.CreateTempSubdirectory().FullName;
        var notebook = ExecutedNotebook.PathIn(outputs);
        File.WriteAllText(notebook, "{}");
        File.WriteAllText(Path.Combine(outputs, "executed.ipynb.partial"), "{");

        ExecutedNotebook.DeletePartial(outputs);
        var left = Directory.GetFiles(outputs);
        Directory.Delete(outputs, recursive: true);

        Assert.Equal(notebook, Assert.Single(left));
    }
}
