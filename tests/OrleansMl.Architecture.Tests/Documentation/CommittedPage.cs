namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>Compares a committed, generated file with the generator's current output.</summary>
internal static class CommittedPage
{
    /// <summary>Set to 1 to regenerate files instead of failing their tests, as scripts/docs does.</summary>
    private const string RegenerateVariable = "OML_REGENERATE";

    public static bool Regenerates => Environment.GetEnvironmentVariable(RegenerateVariable) == "1";

    public static void AssertIs(string expected, params string[] path)
    {
        var file = Path.Combine([SourceTree.Root, .. path]);
        if (Regenerates)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, expected);
        }
        Assert.True(
            File.Exists(file) && File.ReadAllText(file) == expected,
            $"{string.Join('/', path)} is out of date: run scripts/docs and commit it."
        );
    }
}
