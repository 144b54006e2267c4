using System.CommandLine;

namespace OrleansMl.Cli;

/// <summary>
/// Translates the spellings of earlier releases before a command line is parsed. The command tree holds only current spellings, so help,
/// completion and suggestions never show these.
/// </summary>
internal static class EarlierSpellings
{
    /// <summary>The hidden option with which <c>delete</c> keeps the routes and output that <c>rm</c> had for some nouns.</summary>
    public const string AsRm = "--as-rm";

    private const string AnyNoun = "*";

    /// <summary>The first words of a command line and their replacement. Each row applies to the result of the rows above it.</summary>
    private static readonly Spelling[] Commands =
    [
        new("runs", "run"),
        new("work", "task"),
        new("fl", "federated-job"),
        new("feature", "feature-view"),
        new("label", "labeling"),
        new("batch", "job create"),
        new("evaluate", "model evaluate"),
        new("feedback", "model feedback"),
        new("audit", "audit list", OnlyBefore: next => next is null),
        new("storage", "storage show", OnlyBefore: next => next is null),
        new("lineage", "lineage show", OnlyBefore: next => next is not "show"),
        new("dataset rm", $"dataset delete {AsRm}"),
        new("feature-view rm", $"feature-view delete {AsRm}"),
        new("flow rm", $"flow delete {AsRm}"),
        new("labeling rm", $"labeling delete {AsRm}"),
        new("project rm", $"project delete {AsRm}"),
        new("schedule rm", $"schedule delete {AsRm}"),
        new("topic rm", $"topic delete {AsRm}"),
        new("* ls", "* list"),
        new("* rm", "* delete"),
        new("rm *", "* delete"),
        new("dataset bless", "dataset unblock"),
        new("erasure run", "erasure create"),
        new("experiment compare", "tracked-run compare"),
        new("experiment runs", "tracked-run list"),
        new("feature-view save", "feature-view create"),
        new("federated-job submit", "federated-job create"),
        new("flow set", "flow create"),
        new("job result", "job download"),
        new("job submit", "job predict"),
        new("labeling save", "labeling create"),
        new("model watch", "model monitoring"),
        new("pipeline save", "pipeline create"),
        new("retention set", "retention create"),
        new("retention unset", "retention delete"),
        new("schedule set", "schedule create"),
        new("search start", "search create"),
        new("search stop", "search cancel"),
        new("subscription set", "subscription create"),
        new("task get", "task download"),
        new("task submit", "task create"),
        new("token issue", "token create"),
    ];

    private static readonly (string Command, string Earlier, string Current)[] Options =
    [
        ("flow run", "--value", "--parameter"),
        ("notebook run", "--work-id", "--task-id"),
        ("script run", "--work-id", "--task-id"),
        ("task create", "--work-id", "--task-id"),
    ];

    /// <summary>Returns the command line in its current spelling, or the same list if it has no earlier one.</summary>
    public static IReadOnlyList<string> Translate(IReadOnlyList<string> args)
    {
        var (words, rest) = Split(ExpandResponseFiles(args));
        var asksForHelp = rest.Exists(arg => arg is "--help" or "-h" or "-?");
        var current = Commands
            // The help of a noun lists its verbs, so it must not turn into the help of one of them.
            .Where(row => row.OnlyBefore is null || !asksForHelp)
            .Aggregate(words, (line, row) => row.Apply(line));

        var command = string.Join(' ', current.Take(2));
        var renamed = rest.TakeWhile(arg => arg != "--")
            .Select(arg => Rename(command, arg))
            .ToList();
        return current.SequenceEqual(words) && renamed.SequenceEqual(rest.Take(renamed.Count))
            ? args
            : [.. current, .. renamed, .. rest.Skip(renamed.Count)];
    }

    // The parser reads an argument @FILE as the words in that file, which can hold the command or an earlier option.
    private static IReadOnlyList<string> ExpandResponseFiles(IReadOnlyList<string> args) =>
        [
            .. args.SelectMany(arg =>
                arg is ['@', .. var file] && File.Exists(file)
                    ? new Command("file").Parse([arg]).Tokens.Select(token => token.Value)
                    : [arg]
            ),
        ];

    /// <summary>Separates the first two words, which name the command, from its arguments and from the options that may precede them.</summary>
    private static (string[] Words, List<string> Others) Split(IReadOnlyList<string> args)
    {
        List<string> words = [];
        List<string> rest = [];
        var i = 0;
        for (; i < args.Count && words.Count < 2; i++)
        {
            var next = args.ElementAtOrDefault(i + 1);
            if (!args[i].StartsWith('-'))
                words.Add(args[i]);
            else if (LeadingOptionLength(args[i], next) is > 0 and var length)
            {
                rest.AddRange(args.Skip(i).Take(length));
                i += length - 1;
            }
            else
                break;
        }
        return ([.. words], [.. rest, .. args.Skip(i)]);
    }

    /// <summary>Counts the arguments of a global option or an option of <c>rm</c>. Returns 0 for other options, which end the command's name.</summary>
    private static int LeadingOptionLength(string option, string? next)
    {
        var name = option.Split('=', ':')[0];
        var takesValue = name is "--url" or "--api-key";
        if (
            !takesValue
            && name is not ("--json" or "--no-color" or "--dry-run" or "--force" or "--purge")
        )
            return 0;
        return name == option && (takesValue || bool.TryParse(next, out _)) ? 2 : 1;
    }

    private static string Rename(string command, string arg)
    {
        var name = arg.Split('=', ':')[0];
        var row = Array.Find(Options, row => row.Command == command && row.Earlier == name);
        return row.Current is null ? arg : row.Current + arg[name.Length..];
    }

    /// <param name="Earlier">One or two words.</param>
    /// <param name="Current">The words that replace them.</param>
    /// <param name="OnlyBefore">For a command that has become a noun: which next word, if any, shows that the command is meant.</param>
    private sealed record Spelling(
        string Earlier,
        string Current,
        Func<string?, bool>? OnlyBefore = null
    )
    {
        public string[] Apply(string[] words)
        {
            var earlier = Earlier.Split(' ');
            if (
                words.Length < earlier.Length
                || !earlier
                    .Zip(words)
                    .All(pair => pair.First == AnyNoun || pair.First == pair.Second)
                || OnlyBefore?.Invoke(words.ElementAtOrDefault(earlier.Length)) == false
            )
                return words;

            // After a command without verbs, as in 'oml predict ls', the second word is an argument.
            var noun = words.ElementAtOrDefault(Array.IndexOf(earlier, AnyNoun));
            if (noun is not null && CommandCatalog.Find(noun)?.Build().Subcommands is not [_, ..])
                return words;

            return
            [
                .. Current.Split(' ').Select(word => word == AnyNoun ? noun! : word),
                .. words.Skip(earlier.Length),
            ];
        }
    }
}
