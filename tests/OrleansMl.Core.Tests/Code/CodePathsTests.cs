using OrleansMl.Core.Code;

namespace OrleansMl.Core.Tests.Code;

public sealed class CodePathsTests
{
    [Fact]
    public void Only_the_code_of_script_notebook_and_search_steps_is_pinned()
    {
        const string Flow = """
            steps:
              a: { do: notebook, with: { code: "a b.ipynb", parameters: { code: c.py } } } # a b.ipynb
              b: { do: code-search, with: { script: { code: c.py } } }
              c: { do: script, with: { code: "sha256:1" } }
              d: { do: notify, with: { code: c.py } }
            """;

        var paths = CodePaths.Find(Flow);

        Assert.Equal(["a b.ipynb", "c.py"], paths.Paths);
        Assert.Equal(
            """
            steps:
              a: { do: notebook, with: { entry: "a b.ipynb", code: "sha256:a", parameters: { code: c.py } } } # a b.ipynb
              b: { do: code-search, with: { script: { entry: "c.py", code: sha256:c } } }
              c: { do: script, with: { code: "sha256:1" } }
              d: { do: notify, with: { code: c.py } }
            """,
            paths.Pin(
                new Dictionary<string, string> { ["a b.ipynb"] = "sha256:a", ["c.py"] = "sha256:c" }
            )
        );
    }
}
