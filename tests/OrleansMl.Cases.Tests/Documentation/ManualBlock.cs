namespace OrleansMl.Cases.Tests.Documentation;

/// <summary>A fenced block of the README or the manual.</summary>
/// <param name="Page">The page's path from the source tree's root.</param>
/// <param name="Line">The line of the opening fence, from 1.</param>
/// <param name="Mark">The word after the opening fence; may be empty.</param>
/// <param name="Text">The lines between the fences.</param>
/// <param name="Commands">The nearest shell block above this one, if any.</param>
internal sealed record ManualBlock(
    string Page,
    int Line,
    string Mark,
    string Text,
    ManualBlock? Commands
)
{
    private const string Fence = "```";

    private static readonly string[] PythonPages = File.ReadAllLines(
        Path.Combine(DocumentedWorld.Root(), "tests/python/manual_pages.txt")
    );

    /// <summary>Whether <c>tests/python/test_manual.py</c> runs the block's page and compares its output.</summary>
    public bool IsOnPythonPage => PythonPages.Contains(Page);

    public bool IsShell => Mark is "sh" or "bash" or "shell";

    /// <summary>Whether <see cref="ShownOutput"/> compares the block with what its commands print.</summary>
    public bool IsOutput => Mark is "output" or "sample";

    public static IEnumerable<ManualBlock> ReadAll() =>
        Directory
            .EnumerateFiles(
                Path.Combine(DocumentedWorld.Root(), "docs"),
                "*.md",
                SearchOption.AllDirectories
            )
            .Where(file => new FileInfo(file).LinkTarget is null)
            .Select(file => Path.GetRelativePath(DocumentedWorld.Root(), file))
            .Append("README.md")
            .Order(StringComparer.Ordinal)
            .SelectMany(Read);

    public static List<ManualBlock> Read(string page)
    {
        var lines = File.ReadAllLines(Path.Combine(DocumentedWorld.Root(), page));
        var fences = Enumerable
            .Range(0, lines.Length)
            .Where(i => lines[i].TrimStart().StartsWith(Fence, StringComparison.Ordinal));

        var blocks = new List<ManualBlock>();
        foreach (var pair in fences.Chunk(2))
        {
            if (pair is not [var open, var close])
                throw new InvalidDataException($"{page}:{pair[0] + 1}: the block is not closed.");

            var mark = lines[open].Trim()[Fence.Length..];
            var text = string.Join('\n', lines[(open + 1)..close]);
            var commands = blocks.FindLast(block => block.IsShell);
            blocks.Add(new ManualBlock(page, open + 1, mark, text, commands));
        }
        return blocks;
    }

    /// <summary>Whether <c>test_photo_tutorial.py</c> runs it.</summary>
    public bool UsesPhotos =>
        Page == "docs/tutorials/photos.md" || (Page == "README.md" && Has("photos/"));

    public bool Has(string text) => Text.Contains(text, StringComparison.Ordinal);
}
