namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>The Markdown pages of the repository's root and of <c>docs</c>, with paths relative to the root.</summary>
internal static class Manual
{
    public static IReadOnlyList<(string Path, string Text)> Pages { get; } =
    [
        .. Directory
            .EnumerateFiles(SourceTree.Root, "*.md")
            .Concat(
                Directory.EnumerateFiles(
                    Path.Combine(SourceTree.Root, "docs"),
                    "*.md",
                    SearchOption.AllDirectories
                )
            )
            .Select(file => (Path.GetRelativePath(SourceTree.Root, file), File.ReadAllText(file))),
    ];
}
