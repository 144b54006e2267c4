namespace OrleansMl.Architecture.Tests;

public sealed class PublicApiTests
{
    /// <summary>Comparisons of releases read this package's API from PublicApi.txt, because a silo's build lacks its assembly.</summary>
    [Fact]
    public void The_Aspire_declarations_have_the_listed_methods()
    {
        const string Library = "OrleansMl.Aspire.Hosting";
        var declared = File.ReadAllText(
                Path.Combine(SourceTree.Root, "src", Library, "PublicApi.txt")
            )
            .Replace(
                "[Aspire.Hosting.ApplicationModel.ResourceName] ",
                "",
                StringComparison.Ordinal
            );
        var listed = File.ReadAllText(
                Path.Combine(SourceTree.Root, "src", Library, "PublicAPI.Unshipped.txt")
            )
            .Replace("!", "", StringComparison.Ordinal);

        Assert.Equal(Methods(listed), Methods(declared));

        static List<string> Methods(string text) =>
            [
                .. text.Split('\n')
                    .Where(line => line.Contains("(this ", StringComparison.Ordinal))
                    .Select(line => line.Split('(', ')'))
                    .Select(parts => $"{parts[0].Split(' ', '.')[^1]}({parts[1]})")
                    .Order(StringComparer.Ordinal),
            ];
    }
}
