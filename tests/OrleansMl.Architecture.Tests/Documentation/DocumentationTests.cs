using System.CommandLine;
using System.Text.RegularExpressions;
using OrleansMl.Cli;
using OrleansMl.Hosting;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Architecture.Tests.Documentation;

/// <summary>Checks that the documentation's links and commands are valid.</summary>
public sealed partial class DocumentationTests
{
    private static readonly RootCommand Oml = OmlProgram.Build();

    private static readonly IReadOnlyList<(string Path, string Text)> Pages = Manual.Pages;

    private static readonly IReadOnlyList<string> Keys =
    [
        .. ConfigurationSections
            .Held.Concat(new ConfigurationSections(ProductModules.All).Others)
            .SelectMany(section => OptionsPage.Keys(section.Section, section.Create()))
            .Select(key => key.Path),
    ];

    private static readonly HashSet<string> Sections = [.. Keys.Select(key => key.Split(':')[0])];

    [Fact]
    public void Every_relative_link_resolves() =>
        Assert.Empty(Pages.SelectMany(page => BrokenLinks(page.Path, page.Text)));

    [Fact]
    public void Every_script_example_and_configuration_that_is_named_exists() =>
        Assert.Empty(Pages.SelectMany(page => MissingPaths(page.Path, page.Text)));

    [Fact]
    public void Every_oml_command_that_is_shown_parses() =>
        Assert.Empty(Pages.SelectMany(page => WrongCommands(page.Path, CurrentText(page))));

    [Fact]
    public void Every_documented_configuration_key_exists()
    {
        Assert.Empty(Pages.SelectMany(page => UnknownKeys(page.Path, CurrentText(page))));
        Assert.Single(UnknownKeys("docs/page.md", "Set `Silo:Url`, `Silo:` or `Silo:Uri`."));
    }

    [Fact]
    public void The_manual_has_links_paths_and_commands_to_check()
    {
        Assert.Contains(Pages, page => Link().IsMatch(page.Text));
        Assert.Contains(Pages, page => NamedPath().IsMatch(page.Text));
        Assert.Contains(Pages, page => Commands(page.Text).Any());
    }

    [Fact]
    public void The_checks_detect_broken_links_paths_and_commands()
    {
        Assert.Single(
            BrokenLinks(
                "docs/page.md",
                "See [this](not-there.md) and [that](contributing/adr/README.md)."
            )
        );
        Assert.Single(
            BrokenLinks(
                "docs/page.md",
                "See [this](README.md#reference) and [that](README.md#nothing)."
            )
        );
        Assert.Single(
            MissingPaths("docs/page.md", "Run `scripts/cluster up`, then `scripts/nothing`.")
        );
        Assert.Single(WrongCommands("docs/page.md", "```bash\noml status\noml statsu\n```"));
        Assert.Single(WrongCommands("docs/page.md", "Say `oml up`, never `oml upp`."));
    }

    private static IEnumerable<string> BrokenLinks(string page, string text)
    {
        var folder = Path.GetDirectoryName(Path.Combine(SourceTree.Root, page))!;
        return Link()
            .Matches(Code().Replace(Prose(text), ""))
            .Select(match => match.Groups["to"].Value)
            .Where(to =>
                !to.Contains("://", StringComparison.Ordinal)
                && !to.StartsWith("mailto:", StringComparison.Ordinal)
            )
            .Where(to => !Resolves(to.Split('#')))
            .Select(to => $"{page}: {to}");

        bool Resolves(string[] link)
        {
            var target = Path.Combine(folder, link[0] is "" ? Path.GetFileName(page) : link[0]);
            return Path.Exists(target) && (link.Length == 1 || Anchors(target).Contains(link[1]));
        }
    }

    /// <summary>The anchors that GitHub derives from a page's headings.</summary>
    private static IEnumerable<string> Anchors(string file) =>
        File.ReadLines(file)
            .Where(line => line.StartsWith('#'))
            .Select(line => line.TrimStart('#').Trim().ToLowerInvariant().Replace(' ', '-'))
            .Select(heading =>
                string.Concat(heading.Where(c => char.IsLetterOrDigit(c) || c is '-' or '_'))
            );

    private static IEnumerable<string> MissingPaths(string page, string text) =>
        NamedPath()
            .Matches(text)
            .Select(match => match.Value.TrimEnd('.', '/'))
            .Distinct()
            .Where(path => !Path.Exists(Path.Combine(SourceTree.Root, path)))
            .Select(path => $"{page}: {path}");

    private static IEnumerable<string> UnknownKeys(string page, string text) =>
        NamedKey()
            .Matches(text)
            .Select(match => match.Value)
            .Distinct()
            .Where(key =>
                Sections.Contains(key.Split(':')[0]) && !Keys.Any(known => Names(key, known))
            )
            .Select(key => $"{page}: {key}");

    // Matches a key, a section, or an element of a collection.
    private static bool Names(string key, string known) =>
        known == key
        || known.StartsWith($"{key}:", StringComparison.Ordinal)
        || key.StartsWith($"{known}:", StringComparison.Ordinal);

    // The changelog's sections on released versions keep the spellings of those versions, and its table's first column names what is gone.
    private static string CurrentText((string Path, string Text) page) =>
        page.Path == "CHANGELOG.md"
            ? string.Concat(
                page.Text.Split("\n## ")
                    .Where(section => section.StartsWith("Unreleased", StringComparison.Ordinal))
                    .SelectMany(section => section.Split('\n'))
                    .Select(line => (line.StartsWith('|') ? line.Split('|')[2] : line) + "\n")
            )
            : page.Text;

    private static IEnumerable<string> WrongCommands(string page, string text)
    {
        foreach (var (line, whole) in Commands(text))
        {
            var words = Words(line);
            var error = whole ? Rejection(words) : Unknown(words);
            if (error is not null)
                yield return $"{page}: oml {line}: {error}";
        }
    }

    private static string? Rejection(IReadOnlyList<string> words) =>
        Oml.Parse(words).Errors is [var first, ..] ? first.Message : null;

    // An inline command may omit its arguments, but it must exist.
    private static string? Unknown(IReadOnlyList<string> words)
    {
        Command at = Oml;
        foreach (var word in words)
        {
            // An uppercase word is a placeholder.
            if (
                at.Subcommands.Count == 0
                || word.StartsWith('-')
                || word.All(char.IsAsciiLetterUpper)
            )
                return null;
            if (at.Subcommands.FirstOrDefault(c => c.Name == word) is not { } next)
                return $"there is no command '{word}'";
            at = next;
        }
        return null;
    }

    private static IEnumerable<(string Line, bool Whole)> Commands(string text)
    {
        foreach (Match block in Fence().Matches(text))
        {
            var lines = block.Groups["code"].Value.Replace("\\\n", " ", StringComparison.Ordinal);
            foreach (Match command in Shown().Matches(lines))
                yield return (command.Groups["line"].Value, true);
        }
        foreach (Match inline in Inline().Matches(Prose(text)))
            yield return (inline.Groups["line"].Value, false);
    }

    private static string Prose(string text) => Fence().Replace(text, "");

    private static List<string> Words(string line) =>
        [
            .. Word()
                .Matches(line)
                .Select(match => match.Value.Trim('\'', '"'))
                .TakeWhile(word =>
                    word is not ("|" or "&&" or "||" or ";" or ">" or "&" or ['#', ..])
                ),
        ];

    [GeneratedRegex(@"\[[^\]]*\]\((?<to>[^)\s]+)\)", RegexOptions.ExplicitCapture)]
    private static partial Regex Link();

    [GeneratedRegex(
        @"(?<![\w/.-])(scripts|examples|cluster-config)/[\w./-]+",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex NamedPath();

    [GeneratedRegex(
        @"^```\w*\n(?<code>.*?)^```",
        RegexOptions.Singleline | RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Fence();

    [GeneratedRegex(
        @"(^|&& |\$ |\$\()[ ]*oml (?<line>[^\n]*)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Shown();

    [GeneratedRegex(@"`oml (?<line>[^`\n]+)`", RegexOptions.ExplicitCapture)]
    private static partial Regex Inline();

    // A trailing ellipsis is a wildcard.
    [GeneratedRegex(@"(?<![\w:./-])[A-Z]\w+(:[A-Z]\w+)+(?![\w…])", RegexOptions.ExplicitCapture)]
    private static partial Regex NamedKey();

    [GeneratedRegex(@"`[^`\n]*`")]
    private static partial Regex Code();

    [GeneratedRegex(@"'[^']*'|""[^""]*""|\S+")]
    private static partial Regex Word();
}
