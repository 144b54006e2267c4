using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;

namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>The manual, messages, comments and identifiers use the terms of the field; see "One name per concept" in the glossary.</summary>
public sealed partial class VocabularyTests
{
    // These are public API, JSON fields or stored values.
    private static readonly string[] ReleasedNames =
    [
        "AccessRefusedException",
        "Refuse",
        "Refused",
        "RefusedAttacks",
    ];

    [Theory]
    [InlineData("guides/training/hyperparameter-search.md", "hyperparameter,AutoML,pruning,Pareto")]
    [InlineData("guides/training/fine-tuning.md", "fine-tuning,warm start,transfer learning")]
    [InlineData("guides/training/incremental-and-online.md", "continual learning,online learning")]
    [InlineData("guides/training/self-supervised.md", "self-supervised")]
    [InlineData("guides/training/distributed-training.md", "distributed training,data-parallel")]
    [InlineData("guides/training/evaluation.md", "hold-out,overfitting")]
    [InlineData("guides/training/train-a-model.md", "regularization,multi-label")]
    [InlineData("guides/training/data-leakage.md", "leakage")]
    [InlineData("guides/data/feature-store.md", "feature store,point-in-time")]
    [InlineData("guides/data/validation.md", "p-value")]
    [InlineData("guides/automation/workflows.md", "workflow,DAG,orchestration")]
    [InlineData("guides/deployment/monitoring-and-drift.md", "ground truth")]
    [InlineData("guides/deployment/promotion-and-approval.md", "statistically significant")]
    [InlineData("concepts/model-registry.md", "model registry")]
    [InlineData("operations/deploy.md", "deploy")]
    [InlineData("operations/troubleshooting.md", "troubleshooting")]
    public void A_term_leads_from_the_index_to_a_heading_of_its_page(string page, string terms)
    {
        var entries = Lines("README.md").Where(line => line.Contains($"]({page}")).ToList();
        var headings = Lines(page).Where(line => line.StartsWith('#')).ToList();

        foreach (var term in terms.Split(','))
        {
            Assert.Contains(term, string.Join('\n', entries), StringComparison.OrdinalIgnoreCase);
            Assert.Contains(term, string.Join('\n', headings), StringComparison.OrdinalIgnoreCase);
        }

        static string[] Lines(string path) =>
            File.ReadAllLines(Path.Combine(SourceTree.Root, "docs", path));
    }

    // The generated pages carry the help text, the descriptions of keys, options and routes, and the public XML docs.
    [Fact]
    public void The_manual_has_no_nonstandard_terms()
    {
        var openApi = File.ReadAllText(Path.Combine(SourceTree.Root, "docs", "openapi.json"));
        var found = Manual
            .Pages.Append((Path: "docs/openapi.json", Text: openApi))
            .SelectMany(page =>
                page.Text.Split('\n').SelectMany(line => Nonstandard(page.Path, line))
            );

        AssertNone(found);
    }

    // Compiled literals include raw strings, log messages and the console's markup, but no comments.
    [Fact]
    public void Messages_have_no_nonstandard_terms()
    {
        var literals = Directory
            .EnumerateFiles(AppContext.BaseDirectory, "OrleansMl.*.dll")
            .Where(file => !Path.GetFileName(file).Contains("Test", StringComparison.Ordinal))
            .Append(typeof(Cli.OmlProgram).Assembly.Location)
            .SelectMany(file => Literals(file).Select(text => (file, text)))
            .Where(literal => literal.text.Contains(' '))
            .ToList();

        Assert.True(literals.Count > 5000, $"Only {literals.Count} literals were read.");
        AssertNone(
            literals.SelectMany(literal =>
                Nonstandard(Path.GetFileName(literal.file), literal.text)
            )
        );
    }

    [Fact]
    public void Comments_and_identifiers_have_no_nonstandard_terms()
    {
        string[] files = [.. SourceTree.Files("*.cs"), .. SourceTree.Files("*.razor")];

        AssertNone(
            files
                .SelectMany(path =>
                    InSource(path, File.ReadAllText(Path.Combine(SourceTree.Root, path)))
                )
                .Distinct()
        );
    }

    [Theory]
    [InlineData("Load(); // Read anew.", true)]
    [InlineData("/// Then it goes\n    /// on.", true)]
    [InlineData("@* A picture. *@", true)]
    [InlineData("Task RefreshAnewAsync();", true)]
    [InlineData("void A_run_goes_on() { }", true)]
    [InlineData("Amend(\"refused\", AuditOutcome.Refused); // Stored as <c>refused</c>.", false)]
    public void The_check_reads_comments_and_splits_identifiers(string code, bool isFound) =>
        Assert.Equal(isFound, InSource("", code).Any());

    [Theory]
    [InlineData("Expected a whole number.", true)]
    [InlineData("The Data Set is read anew.", true)]
    [InlineData("Amend the recommended dataset settings.", false)]
    [InlineData("The metric `oml.updates.refused` counts rejected updates.", false)]
    public void The_check_finds_whole_words_outside_names(string text, bool isFound) =>
        Assert.Equal(isFound, Nonstandard("", text).Any());

    private static void AssertNone(IEnumerable<string> found)
    {
        var report = string.Join('\n', found);
        Assert.True(report.Length == 0, report);
    }

    private static IEnumerable<string> Nonstandard(string source, string text) =>
        Term().Matches(Name().Replace(text, "")).Select(term => $"{source}: '{term}' in: {text}");

    private static IEnumerable<string> InSource(string path, string code)
    {
        var tokens = Token().Matches(code);
        var comments = tokens
            .Where(token => token.Groups["comment"].Success)
            .Select(token => CommentMarkup().Replace(token.Value, " "));
        var identifiers = tokens
            .Where(token => token.Groups["identifier"].Success)
            .Select(token => token.Value)
            .Except(ReleasedNames)
            .Select(name => WordBoundary().Replace(name, " "));

        return comments.Concat(identifiers).SelectMany(text => Nonstandard(path, text));
    }

    private static List<string> Literals(string assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly));
        var metadata = file.GetMetadataReader();

        var comments = CommentLiterals(file, metadata);
        var literals = new List<string>();
        var handle = MetadataTokens.UserStringHandle(1);
        for (; !handle.IsNil; handle = metadata.GetNextHandle(handle))
            if (!comments.Contains(MetadataTokens.GetToken(handle)))
                literals.Add(metadata.GetUserString(handle));
        return literals;
    }

    // The OpenAPI generator compiles the doc comments of all public types into literals. Users see only those in openapi.json.
    private static HashSet<int> CommentLiterals(PEReader file, MetadataReader metadata)
    {
        const byte LoadString = 0x72;
        var bodies = metadata
            .TypeDefinitions.Select(metadata.GetTypeDefinition)
            .Where(type =>
                metadata.GetString(type.Name).EndsWith("XmlCommentCache", StringComparison.Ordinal)
            )
            .SelectMany(type => type.GetMethods().Select(metadata.GetMethodDefinition))
            .Select(method => file.GetMethodBody(method.RelativeVirtualAddress).GetILBytes()!);

        return
        [
            .. bodies.SelectMany(code =>
                Enumerable
                    .Range(0, code.Length - 4)
                    .Where(at => code[at] == LoadString)
                    .Select(at => BitConverter.ToInt32(code, at + 1))
            ),
        ];
    }

    [GeneratedRegex(
        @"\b(anew|afresh|mend(s|ed|ing)?|parting|parted|(thinks?|thought) of|whole numbers?|(is|are|was|were) away|learnt|data sets?"
            + @"|for good|again and again|no say|lets? go|kept back|pieces? of work|refus(e|es|ed|ing)|(go|goes|went) on|held up|strangers?|pictures?)\b",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Term();

    // Released identifiers keep their spelling: code spans, HTML tags, placeholders, JSON keys, enumerated values and records' members.
    [GeneratedRegex(@"`[^`]*`|<[^<>]*>|\{\w+\}|""\w+""|\| one of [\w, ]+|\w+ = $")]
    private static partial Regex Name();

    // String and character literals are matched only to skip them.
    [GeneratedRegex(
        @"(?<comment>(//.*\s*)+|@\*[\s\S]*?\*@)|(?<quotes>""{3,})[\s\S]*?\k<quotes>|@""([^""]|"""")*""|""(\\.|[^""\\\n])*""|'\\?.'|(?<identifier>\w+)",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Token();

    [GeneratedRegex(@"\s*//+\s*|<c>.*?</c>")]
    private static partial Regex CommentMarkup();

    [GeneratedRegex("_|(?<=[a-z0-9])(?=[A-Z])")]
    private static partial Regex WordBoundary();
}
