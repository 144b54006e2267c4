using System.CommandLine;
using OrleansMl.Contracts.Deletion;

namespace OrleansMl.Cli.Tests.Grammar;

public sealed class GrammarTests
{
    private static readonly string[] CommonVerbs = ["list", "show", "create", "delete"];

    private static readonly string[] VerbsOfRunning = ["watch", "cancel"];

    // Each of these is one thing per cluster, so there is nothing to create or delete.
    private static readonly string[] NotResources = ["audit", "lineage", "storage", "upgrade"];

    private static readonly string[] Running =
    [
        "erasure",
        "federated-job",
        "flow",
        "job",
        "notebook",
        "run",
        "script",
        "search",
        "task",
    ];

    private static readonly Command[] Nouns =
    [
        .. OmlProgram.Build().Subcommands.Where(command => command.Subcommands.Count > 0),
    ];

    [Fact]
    public async Task Every_resource_has_each_common_verb_or_says_what_to_use_instead()
    {
        var missing = Nouns
            .Where(noun => !NotResources.Contains(noun.Name))
            .SelectMany(noun =>
                CommonVerbs
                    .Concat(Running.Contains(noun.Name) ? VerbsOfRunning : [])
                    .Except(noun.Subcommands.Select(verb => verb.Name))
                    .Select(verb => $"{noun.Name} {verb}")
            )
            .ToList();

        Assert.Equal(
            missing.Order(StringComparer.Ordinal),
            MissingVerbs
                .All.SelectMany(row => row.Verbs.Select(verb => $"{row.Noun} {verb}"))
                .Order(StringComparer.Ordinal)
        );
        foreach (var line in missing)
        {
            var run = await RunAsync($"{line} x");

            Assert.Equal(2, run.Code);
            Assert.Matches(@"has no verb '\w+'\. .+'oml ", run.Error);
        }
    }

    [Fact]
    public void Every_kind_in_the_trash_is_a_noun_that_can_be_deleted() =>
        Assert.All(DeletionKinds.All, kind =>
            Assert.Empty(
                OmlProgram
                    .Build()
                    .Parse([kind, "delete", "x", "--dry-run", "--force", "--purge"])
                    .Errors
            )
        );

    [Fact]
    public async Task The_first_help_page_fits_a_terminal_and_names_every_command()
    {
        var lines = (await RunAsync("--help")).Out.TrimEnd().Split('\n');
        var named = lines
            .Where(line => line.StartsWith("  ", StringComparison.Ordinal))
            .Select(line => line.Trim().Split(' ')[0])
            .ToList();

        Assert.InRange(lines.Length, 1, 50);
        Assert.All(lines, line => Assert.InRange(line.Length, 0, 80));
        Assert.Equal("up", named[0]);
        Assert.Equal(
            OmlProgram
                .Build()
                .Subcommands.Select(command => command.Name)
                .Order(StringComparer.Ordinal),
            named.Distinct().Order(StringComparer.Ordinal)
        );
        Assert.All(CommandCatalog.CommonPath, step =>
            Assert.Empty(OmlProgram.Build().Parse(step.Line).Errors)
        );
    }

    [Theory]
    [InlineData("runz list", "Did you mean 'run'?")]
    [InlineData("list models", "Write the noun first")]
    [InlineData("model promte churn", "Did you mean 'promote'?")]
    [InlineData("flow update nightly", "Did you mean 'create'?")]
    [InlineData("model traffic", "'oml model traffic' needs a verb. Its verbs are ")]
    [InlineData("model promote churn --hold 1m", "require --canary")]
    [InlineData("model promote churn --canary 10,50", "--canary: expected fractions")]
    [InlineData(
        "model compare churn --slice age>=65",
        "--slice: expected COLUMN or NAME=CONDITION"
    )]
    public async Task A_mistake_exits_2_and_says_what_to_write(string line, string expected)
    {
        var run = await RunAsync(line);

        Assert.Equal((2, ""), (run.Code, run.Out));
        Assert.Contains(expected, run.Error, StringComparison.Ordinal);
    }

    private static Task<CliRun> RunAsync(string line) =>
        CliRun.Of(null, "", false, TestContext.Current.CancellationToken, line.Split(' '));
}
