using System.Text.RegularExpressions;
using OrleansMl.Core.Tests.Training.Configuration;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Rounds.Robust;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Tests.Configuration;

/// <summary>The job definitions in the federated guides and examples are valid.</summary>
public sealed partial class ConceptsPageTests
{
    private static readonly string Page = string.Concat(
        File.ReadAllText(RepositoryFiles.PathOf("docs", "guides", "federated", "README.md")),
        File.ReadAllText(RepositoryFiles.PathOf("docs", "guides", "federated", "security.md"))
    );

    public static TheoryData<string> Examples =>
        [
            .. Directory
                .GetFiles(RepositoryFiles.PathOf("examples", "federated"), "federated-*.yaml")
                .Where(path =>
                    !File.ReadAllText(path).Contains("input_features:", StringComparison.Ordinal)
                )
                .Select(path => Path.GetFileName(path)),
        ];

    [Fact]
    public void Every_strategy_and_every_rule_is_explained()
    {
        var names = ServerStrategies.Types.Concat(RobustRules.Names).ToList();

        Assert.Contains("fedavg", names);
        Assert.All(names, name => Assert.Contains($"`{name}`", Page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_definitions_on_the_page_parse()
    {
        var shown = Definition().Matches(Page);

        Assert.NotEmpty(shown);
        Assert.All(shown, match => FederatedDocument.Parse(match.Groups["yaml"].Value));
    }

    [Fact]
    public void The_settings_named_in_the_text_parse()
    {
        var shown = Part().Matches(Page).Select(match => match.Groups["yaml"].Value).ToList();

        Assert.Contains(shown, part => part.StartsWith("strategy:", StringComparison.Ordinal));
        Assert.All(shown, part =>
            FederatedDocument.Parse(
                $"name: shown\nmodel: {{ start: fashion }}\ncohort: {{ size: 100 }}\nstop: {{ rounds: 3 }}\n{part}\n"
            )
        );
    }

    [Theory]
    [MemberData(nameof(Examples))]
    public void The_examples_parse(string name) =>
        FederatedDocument.Parse(RepositoryFiles.Example(name));

    [GeneratedRegex(
        @"^```yaml\n(?<yaml>.*?)^```",
        RegexOptions.Singleline | RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Definition();

    [GeneratedRegex(@"`(?<yaml>[a-z]+: \{[^`\n]*\})`", RegexOptions.ExplicitCapture)]
    private static partial Regex Part();
}
