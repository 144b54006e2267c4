using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using OrleansMl.Client.Tests;

namespace OrleansMl.Cli.Tests.Grammar;

public sealed partial class EarlierSpellingsTests
{
    private static readonly string[] Folders =
    [
        ".ci",
        "build",
        "cluster-config",
        "docs",
        "examples",
        "scripts",
        "src",
        "tests",
    ];

    private static readonly string Root = Path.GetFullPath(Path.Combine(Here(), "..", "..", ".."));

    [Fact]
    public void Every_released_command_and_option_still_parses()
    {
        var released = File.ReadLines(Path.Combine(Here(), "released-commands.tsv"))
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split('\t'))
            .ToList();

        Assert.Contains(released, row => row[0] == "work submit");
        Assert.Empty(released.SelectMany(ParseFailures));
    }

    [Theory]
    [InlineData("--url http://a --json runs ls", "run list --url http://a --json")]
    [InlineData("runs --api-key=k ls --limit 3", "run list --api-key=k --limit 3")]
    [InlineData("rm --force model churn", "model delete --force churn")]
    [InlineData("rm dataset churn", "dataset delete churn")]
    [InlineData("dataset rm churn@1", "dataset delete --as-rm churn@1")]
    [InlineData("audit --actor list", "audit list --actor list")]
    [InlineData("lineage feature show", "lineage show feature show")]
    [InlineData("batch ls", "job create ls")]
    [InlineData(
        "script run a.py --work-id=a -- --work-id b",
        "script run a.py --task-id=a -- --work-id b"
    )]
    [InlineData("predict ls --row a=1", "predict ls --row a=1")]
    [InlineData("model show runs", "model show runs")]
    [InlineData("storage gc", "storage gc")]
    [InlineData("storage --help", "storage --help")]
    public void Only_the_words_of_the_command_are_translated(string earlier, string current) =>
        Assert.Equal(current, string.Join(' ', EarlierSpellings.Translate(earlier.Split(' '))));

    [Fact]
    public async Task A_response_file_may_hold_an_earlier_spelling()
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, "runs\nls\n", TestContext.Current.CancellationToken);

            Assert.Equal(
                ["run", "list", "--json"],
                EarlierSpellings.Translate([$"@{file}", "--json"])
            );
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Theory]
    [InlineData("dataset rm churn@1", "/api/v1/datasets/")]
    [InlineData("dataset delete churn@1", "/api/v1/resources/")]
    [InlineData("dataset delete churn", "/api/v1/resources/")]
    [InlineData("rm dataset churn", "/api/v1/resources/")]
    [InlineData("project rm shop", "/api/v1/projects/")]
    [InlineData("project delete shop", "/api/v1/resources/")]
    public async Task The_verb_rm_keeps_the_route_that_it_had(string line, string route)
    {
        await using var gateway = await FakeGateway.StartAsync();

        await CliRun.Of(gateway, line.Split(' '));

        Assert.StartsWith(route, Assert.Single(gateway.Requests).Path, StringComparison.Ordinal);
    }

    [Fact]
    public void No_message_page_example_or_script_uses_an_earlier_spelling()
    {
        var files = Folders
            .SelectMany(folder => FilesIn(Path.Combine(Root, folder)))
            .Concat(Directory.EnumerateFiles(Root, "*.md"))
            .Where(file =>
                !Path.GetFileName(file).StartsWith("EarlierSpellings", StringComparison.Ordinal)
            )
            .ToList();

        Assert.Equal(
            2,
            EarlierIn("Run 'oml runs ls', `oml task list` and <c>oml audit</c>.").Count()
        );
        Assert.Contains(files, file => file.EndsWith(".razor", StringComparison.Ordinal));
        Assert.Empty(
            files.SelectMany(file => EarlierIn(CurrentText(file)).Select(line => $"{file}: {line}"))
        );
    }

    private static IEnumerable<string> ParseFailures(string[] row)
    {
        var arguments = Enumerable.Repeat("x", int.Parse(row[1], CultureInfo.InvariantCulture));
        string[] line = [.. row[0].Split(' '), .. arguments];
        var bare = OmlProgram.Parse(line);
        if (
            bare.CommandResult.Command.Action is null
            || bare.UnmatchedTokens.Count > 0
            || bare.Errors.Any(error => error.SymbolResult is ArgumentResult { Tokens.Count: 0 })
        )
            yield return row[0];

        foreach (var option in row.ElementAtOrDefault(2)?.Split(' ') ?? [])
        {
            var parts = option.Split('=');
            string[][] uses = parts switch
            {
                [var name, ""] =>
                [
                    [name, "1"],
                ],
                [var name, var choices] =>
                [
                    .. choices.Split('|').Select(choice => new[] { name, choice }),
                ],
                _ => [parts],
            };
            var hasChoices = parts is [_, not ""];
            foreach (
                var use in uses.Where(use =>
                    !Accepts(OmlProgram.Parse([.. line, .. use]), use.Length - 1, hasChoices)
                )
            )
                yield return $"{row[0]} {string.Join(' ', use)}";
        }
    }

    // Other errors are expected, because the arguments are placeholders and required options are missing.
    private static bool Accepts(ParseResult result, int values, bool checksValue) =>
        result
            .CommandResult.Children.OfType<OptionResult>()
            .Where(option => !option.Implicit)
            .ToList()
            is [.., var option]
        && option.Option.Name != EarlierSpellings.AsRm
        && option.Tokens.Count == values
        && (values > 0 || option.Option.Arity.MinimumNumberOfValues == 0)
        && !(
            checksValue
            && result.Errors.Any(error =>
                error.SymbolResult == option || error.SymbolResult?.Parent == option
            )
        );

    private static IEnumerable<string> EarlierIn(string text) =>
        CommandLine()
            .Matches(text)
            .Select(match =>
                match
                    .Groups["words"]
                    .Value.TrimEnd('.')
                    .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            )
            .Where(words =>
                words[0] == "rm" || !EarlierSpellings.Translate(words).SequenceEqual(words)
            )
            .Select(words => string.Join(' ', words));

    // The changelog's sections on released versions describe those versions.
    private static string CurrentText(string file) =>
        Path.GetFileName(file) == "CHANGELOG.md"
            ? string.Concat(
                File.ReadAllText(file)
                    .Split("\n## ")
                    .Where(section => section.StartsWith("Unreleased", StringComparison.Ordinal))
            )
            : File.ReadAllText(file);

    private static IEnumerable<string> FilesIn(string folder) =>
        Path.GetFileName(folder)
            is "bin"
                or "obj"
                or "dist"
                or "node_modules"
                or "__pycache__"
                or ".mypy_cache"
            ? []
            : Directory
                .EnumerateFiles(folder)
                .Concat(Directory.EnumerateDirectories(folder).SelectMany(FilesIn));

    private static string Here([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    [GeneratedRegex(@"(?<![\w-])oml(?<words>( [\w@./:=-]+)+)", RegexOptions.ExplicitCapture)]
    private static partial Regex CommandLine();
}
