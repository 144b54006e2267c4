using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Tests.Training.Configuration;

/// <summary>Repository files that tests compare with the code.</summary>
internal static class RepositoryFiles
{
    /// <summary>Set to 1 to regenerate files instead of failing their tests.</summary>
    private const string RegenerateVariable = "OML_REGENERATE";

    // These need their own data or pretrained models.
    private static readonly string[] Tutorials = ["banking77", "projects", "spam"];

    public static string Root { get; } = FindRoot();

    public static string PathOf(params string[] parts) => Path.Combine([Root, .. parts]);

    public static TheoryData<string> Examples() =>
        [
            .. Directory
                .GetFiles(PathOf("examples"), "*.yaml", SearchOption.AllDirectories)
                .Where(p =>
                    !Tutorials.Any(folder =>
                        p.StartsWith(PathOf("examples", folder), StringComparison.Ordinal)
                    )
                )
                // Other document types, such as pipelines, have their own tests.
                .Where(p =>
                    File.ReadAllText(p).Contains("\ninput_features:", StringComparison.Ordinal)
                )
                .Select(p => Path.GetFileName(p))
                .Order(StringComparer.Ordinal),
        ];

    public static string Example(string name) =>
        File.ReadAllText(
            Directory
                .GetFiles(PathOf("examples"), name, SearchOption.AllDirectories)
                .MinBy(path => path.Length)!
        );

    /// <summary>Fails when a page's tables of keys are not what the code gives now.</summary>
    public static void AssertKeys(string page, Type document)
    {
        const string Begin = "<!-- keys: generated -->\n";
        const string End = "<!-- end of keys -->";
        var path = PathOf("docs", "reference", "yaml", page);
        var text = File.ReadAllText(path);
        var from = text.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length;
        var to = text.IndexOf(End, StringComparison.Ordinal);
        AssertGenerated(path, text[..from] + ReferenceTables.Of(document) + text[to..]);
    }

    /// <summary>Fails when a generated file is not what the code gives now.</summary>
    public static void AssertGenerated(string path, string expected)
    {
        if (Environment.GetEnvironmentVariable(RegenerateVariable) == "1")
            File.WriteAllText(path, expected);
        var actual = File.Exists(path) ? File.ReadAllText(path) : "";
        Assert.True(
            expected == actual,
            $"{Path.GetRelativePath(Root, path)} is out of date: run the tests once with {RegenerateVariable}=1 and commit it."
        );
    }

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "OrleansMl.sln")))
            folder = folder.Parent;
        return folder?.FullName
            ?? throw new InvalidOperationException("the tests run outside the repository.");
    }
}
