using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace OrleansMl.Cli;

/// <summary>The standard help with a heading above each group of top-level commands, followed by the command's examples.</summary>
internal sealed class CommandHelp(HelpAction standard, IReadOnlyList<CommandGroup> groups)
    : SynchronousCommandLineAction
{
    private static readonly Dictionary<Command, string[]> Examples = [];

    public override int Invoke(ParseResult parseResult)
    {
        var code =
            parseResult.CommandResult.Command is RootCommand
                ? WriteGrouped(parseResult)
                : standard.Invoke(parseResult);

        string[]? examples;
        lock (Examples)
            Examples.TryGetValue(parseResult.CommandResult.Command, out examples);
        if (examples is not null)
        {
            var output = parseResult.InvocationConfiguration.Output;
            output.WriteLine("Examples:");
            foreach (var example in examples)
                output.WriteLine($"  {example}");
            output.WriteLine();
        }
        return code;
    }

    public static void Add(Command command, string[] examples)
    {
        lock (Examples)
            Examples[command] = examples;
    }

    /// <summary>Inserts the headings into the standard help, whose layout System.CommandLine does not let callers customize.</summary>
    private int WriteGrouped(ParseResult parseResult)
    {
        var configuration = parseResult.InvocationConfiguration;
        var output = configuration.Output;
        using var help = new StringWriter();
        configuration.Output = help;
        var code = standard.Invoke(parseResult);
        configuration.Output = output;

        using var lines = new StringReader(help.ToString());
        while (lines.ReadLine() is { } line)
        {
            var group = groups.FirstOrDefault(g =>
                line.StartsWith($"  {g.Commands[0].Name} ", StringComparison.Ordinal)
            );
            if (group is not null)
                output.WriteLine($"{output.NewLine} {group.Title}");
            output.WriteLine(line);
        }
        return code;
    }
}
