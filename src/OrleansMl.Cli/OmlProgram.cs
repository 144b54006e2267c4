using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace OrleansMl.Cli;

/// <summary>The command line <c>oml</c>.</summary>
internal sealed class OmlProgram(CliEnvironment environment)
{
    /// <summary>Runs one command line.</summary>
    /// <returns>The exit code, see <see cref="ExitCodes"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellationToken)
    {
        var result = Parse(InstalledExamples.Resolve(args, AppContext.BaseDirectory));
        if (UsageErrors.Report(result, environment))
            return ExitCodes.BadInput;

        return await result.InvokeAsync(
            new CliInvocation(environment)
            {
                Output = environment.Out,
                Error = environment.Error,
                // The caller handles signals, since a graceful shutdown may take a long time.
                ProcessTerminationTimeout = null,
                EnableDefaultExceptionHandler = false,
            },
            cancellationToken
        );
    }

    private static ParseResult Parse(IReadOnlyList<string> args) =>
        (args is [var name, ..] ? BuildFor(name) : Build()).Parse(args);

    public static RootCommand Build() => Build(CommandCatalog.All);

    /// <summary>Builds only the top-level command of that name, because building all of them slows every start. Any other word gets all.</summary>
    public static RootCommand BuildFor(string name) =>
        CommandCatalog.Find(name) is { } named ? Build([named]) : Build();

    private static RootCommand Build(IReadOnlyList<CommandEntry> entries)
    {
        var root = new RootCommand
        {
            GlobalOptions.Url,
            GlobalOptions.ApiKey,
            GlobalOptions.Json,
            GlobalOptions.NoColor,
        };
        foreach (var entry in entries)
            root.Subcommands.Add(entry.Build());

        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new CommandHelp((HelpAction)help.Action!);
        return root;
    }
}
