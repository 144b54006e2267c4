namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>Keeps the manual short enough to read. Words are counted as by <c>wc -w</c>.</summary>
public sealed class ManualLengthTests
{
    [Fact]
    public void Guides_concepts_and_operations_have_at_most_70000_words() =>
        Assert.InRange(CountWords("docs/guides/", "docs/concepts/", "docs/operations/"), 1, 70_000);

    [Fact]
    public void The_benchmarks_page_has_at_most_3000_words() =>
        Assert.InRange(CountWords("docs/reference/benchmarks.md"), 1, 3_000);

    private static int CountWords(params string[] prefixes) =>
        Manual
            .Pages.Where(page =>
                prefixes.Any(prefix =>
                    page.Path.Replace('\\', '/').StartsWith(prefix, StringComparison.Ordinal)
                )
            )
            .Sum(page => page.Text.Split().Count(word => word.Length > 0));
}
