using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests;

/// <summary>Limits types that span several files. <see cref="LayoutTests"/> holds single C# files to a lower limit.</summary>
public sealed partial class ClassSizeTests
{
    private const int MaxLines = 700;

    [Fact]
    public void No_class_exceeds_700_lines_over_all_its_files()
    {
        var files = SourceTree
            .Files("*.cs")
            .Concat(SourceTree.Files("*.razor"))
            .Select(path => (path, File.ReadAllText(Path.Combine(SourceTree.Root, path))));

        var oversized = FindOversized(files);

        Assert.True(oversized.Count == 0, string.Join('\n', oversized));
    }

    [Theory]
    [InlineData("Other.cs", "namespace App.Pages;\ninternal sealed partial class Home", 301, true)]
    [InlineData("Other.cs", "namespace App.Pages;\ninternal sealed partial class Home", 300, false)]
    [InlineData("Other.cs", "namespace App.Admin;\npartial class Home", 301, false)]
    [InlineData("Home.razor", "<h1>Home</h1>", 301, true)]
    [InlineData("Admin/Home.razor", "@namespace App.Pages", 301, true)]
    [InlineData("About.razor", "<h1>About</h1>", 701, true)]
    public void Partial_files_and_markup_count_towards_their_class(
        string file,
        string start,
        int lines,
        bool isOversized
    )
    {
        var oversized = FindOversized([
            ("src/App/Pages/Home.razor.cs", Pad("namespace App.Pages;\npartial class Home", 400)),
            ($"src/App/Pages/{file}", Pad(start, lines)),
        ]);

        Assert.Equal(isOversized, oversized.Count > 0);

        static string Pad(string text, int count) =>
            text + new string('\n', count - CountLines(text));
    }

    private static List<string> FindOversized(IEnumerable<(string Path, string Text)> files) =>
        [
            .. files
                .SelectMany(
                    file => TypesIn(file.Path, file.Text),
                    (file, type) => (Type: type, Lines: CountLines(file.Text))
                )
                .AggregateBy(part => part.Type, 0, (sum, part) => sum + part.Lines)
                .Where(type => type.Value > MaxLines)
                .Select(type => $"{type.Key} has {type.Value} lines; the limit is {MaxLines}."),
        ];

    private static IEnumerable<string> TypesIn(string path, string text)
    {
        // Razor derives a component's namespace from its project and folders.
        var scope = NamespaceDeclaration().Match(text) is { Success: true } declared
            ? declared.Groups["name"].Value
            : string.Join('.', path.Split('/')[1..^1]);
        if (path.EndsWith(".razor", StringComparison.Ordinal))
            return [$"{scope}.{Path.GetFileNameWithoutExtension(path)}"];

        return PartialType()
            .Matches(text)
            .Select(type => $"{scope}.{type.Groups["name"]}")
            .Distinct();
    }

    private static int CountLines(string text) => text.AsSpan().Count('\n');

    [GeneratedRegex(@"^@?namespace (?<name>[\w.]+)", RegexOptions.Multiline)]
    private static partial Regex NamespaceDeclaration();

    [GeneratedRegex(
        @"^(?:[a-z]+ )*partial (?:(?:class|record|struct|interface) )+(?<name>\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex PartialType();
}
