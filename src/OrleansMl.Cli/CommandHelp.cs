using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace OrleansMl.Cli;

/// <summary>The first help page, or a command's standard help followed by its examples.</summary>
internal sealed class CommandHelp(HelpAction standard) : SynchronousCommandLineAction
{
    private static readonly Dictionary<Command, string[]> Examples = [];

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is RootCommand)
        {
            WriteFirstPage(output);
            return ExitCodes.Done;
        }

        var code = standard.Invoke(parseResult);
        string[]? examples;
        lock (Examples)
            Examples.TryGetValue(parseResult.CommandResult.Command, out examples);
        if (examples is not null)
        {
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

    public static void WriteFirstPage(TextWriter output)
    {
        output.WriteLine("Usage: oml NOUN VERB [options]");
        output.WriteLine("Common verbs are list, show, create, delete, watch and cancel.");
        output.WriteLine("Commands:");
        output.WriteLine(" Get started");
        foreach (var (line, summary) in CommandCatalog.CommonPath)
            output.WriteLine($"  {line, -30}{summary}");

        foreach (var group in CommandCatalog.Groups)
        {
            output.WriteLine($" {group.Title}");
            foreach (var entry in group.Commands)
                output.WriteLine($"  {entry.Name, -15}{entry.Summary}");
        }

        output.WriteLine(
            "Options: --url, --api-key, --json, --no-color, --version. More: oml NOUN --help"
        );
    }
}
