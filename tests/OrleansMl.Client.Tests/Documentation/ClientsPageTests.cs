using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace OrleansMl.Client.Tests.Documentation;

/// <summary>
/// Checks that each example appears verbatim in a compiled file in this folder. Complete programs are built and run by OrleansMl.Cases.Tests,
/// and the Orleans client guide by OrleansMl.Install.Tests.
/// </summary>
public sealed partial class ClientsPageTests
{
    [Theory]
    [InlineData("guides/clients/dotnet.md", "ClientsPage.cs", 5)]
    [InlineData("guides/federated/dotnet-device.md", "DevicePage.cs", 2)]
    public void Every_example_of_the_page_is_compiled(string page, string file, int least)
    {
        var text = File.ReadAllText(PathOf("..", "..", "..", "docs", page));
        var compiled = Lines(File.ReadAllText(PathOf(file)));
        var examples = Example()
            .Matches(text)
            .Select(m => m.Groups["code"].Value)
            .Where(code => !code.StartsWith("using ", StringComparison.Ordinal))
            .ToList();

        Assert.True(examples.Count >= least);
        Assert.All(examples, example => Assert.Contains(Lines(example), compiled));
    }

    [Fact]
    public void The_example_check_detects_an_uncompiled_example() =>
        Assert.DoesNotContain(
            Lines("var answer = await client.NoSuchCallAsync();"),
            Lines(File.ReadAllText(PathOf("ClientsPage.cs")))
        );

    // Indentation differs between a page and a method.
    private static string Lines(string text) =>
        string.Join('\n', text.Split('\n').Select(l => l.Trim()).Where(l => l.Length > 0));

    private static string PathOf(
        string first,
        string second = "",
        string third = "",
        string fourth = "",
        string fifth = "",
        [CallerFilePath] string here = ""
    ) =>
        Path.GetFullPath(
            Path.Combine(Path.GetDirectoryName(here)!, first, second, third, fourth, fifth)
        );

    [GeneratedRegex(
        "```csharp\n(?<code>.*?)```",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Example();
}
