namespace OrleansMl.Silo.Tests.Serving.Fuzzing;

/// <summary>Stored requests: valid seeds and past failures.</summary>
internal static class Corpus
{
    private const string Pattern = "*.http";

    private static string Folder => Path.Combine(AppContext.BaseDirectory, "Serving", "Corpus");

    public static IReadOnlyList<FuzzCase> Read(string target) =>
        [.. Files(target).Select(file => FuzzCase.Parse(File.ReadAllBytes(file)))];

    public static IEnumerable<string> Files(string target) =>
        Directory
            .EnumerateFiles(Path.Combine(Folder, target), Pattern, SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal);
}
