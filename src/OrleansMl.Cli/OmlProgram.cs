using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using OrleansMl.Cli.Code;
using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Erasure;
using OrleansMl.Cli.Events;
using OrleansMl.Cli.Experiments;
using OrleansMl.Cli.Features;
using OrleansMl.Cli.Federated;
using OrleansMl.Cli.Flows;
using OrleansMl.Cli.Labeling;
using OrleansMl.Cli.Lineage;
using OrleansMl.Cli.Models;
using OrleansMl.Cli.Operations;
using OrleansMl.Cli.Search;
using OrleansMl.Cli.Security;
using OrleansMl.Cli.Serving;
using OrleansMl.Cli.Training;
using OrleansMl.Cli.Work;

namespace OrleansMl.Cli;

/// <summary>The command line <c>oml</c>.</summary>
internal sealed class OmlProgram(CliEnvironment environment)
{
    /// <summary>Runs one command line.</summary>
    /// <returns>The exit code, see <see cref="ExitCodes"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellationToken)
    {
        var root = args is [var name, ..] ? BuildFor(name) : Build();
        var result = root.Parse(InstalledExamples.Resolve(args, AppContext.BaseDirectory));
        if (result.Action is ParseErrorAction error)
            // Print only the message; a screen of help would bury it.
            error.ShowHelp = false;
        var code = await result.InvokeAsync(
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
        return result.Action is ParseErrorAction ? ExitCodes.BadInput : code;
    }

    public static RootCommand Build() => Build(Groups());

    /// <summary>Builds only the top-level command of that name, because building all of them slows every start. Any other word gets all.</summary>
    public static RootCommand BuildFor(string name)
    {
        foreach (var group in Groups())
        {
            if (group.Commands.FirstOrDefault(entry => entry.Name == name) is { } named)
                return Build([group with { Commands = [named] }]);
        }
        return Build();
    }

    private static RootCommand Build(CommandGroup[] groups)
    {
        var root = new RootCommand(
            "oml: import data, train, register and serve models on an OrleansMl cluster."
        )
        {
            GlobalOptions.Url,
            GlobalOptions.ApiKey,
            GlobalOptions.Json,
            GlobalOptions.NoColor,
        };
        foreach (var entry in groups.SelectMany(group => group.Commands))
            root.Subcommands.Add(entry.Build());

        root.Examples(
            "oml up                                        start a single-process cluster",
            "oml dataset import fashion *-ubyte.gz         import IDX, CSV, Excel, JSON or Parquet files",
            "oml train examples/images/fashion-cnn.yaml --follow  train and watch",
            "oml predict fashion --images t10k-images-idx3-ubyte.gz --index 0"
        );
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new CommandHelp((HelpAction)help.Action!, groups);
        return root;
    }

    private static CommandGroup[] Groups() =>
        [
            new(
                "Data and features",
                [
                    new("dataset", DatasetCommand.Build),
                    new("connection", ConnectionCommand.Build),
                    new("feature", FeatureCommand.Build),
                    new("label", LabelCommand.Build),
                    new("lineage", LineageCommand.Build),
                ]
            ),
            new(
                "Training",
                [
                    new("auto", AutoCommand.Build),
                    new("train", TrainCommand.Build),
                    new("search", SearchCommand.Build),
                    new("notebook", NotebookCommand.Build),
                    new("script", ScriptCommand.Build),
                    new("runs", RunsCommand.Build),
                    new("experiment", ExperimentCommand.Build),
                    new("evaluate", EvaluateCommand.Build),
                    new("fl", FlCommand.Build),
                ]
            ),
            new(
                "Models and predictions",
                [
                    new("model", ModelCommand.Build),
                    new("predict", PredictCommand.Build),
                    new("feedback", FeedbackCommand.Build),
                    new("pipeline", PipelineCommand.Build),
                    new("batch", BatchCommand.Build),
                    new("job", JobCommand.Build),
                ]
            ),
            new(
                "Automation",
                [
                    new("flow", FlowCommand.Build),
                    new("schedule", ScheduleCommand.Build),
                    new("topic", TopicCommand.Build),
                    new("subscription", SubscriptionCommand.Build),
                    new("work", WorkCommand.Build),
                ]
            ),
            new(
                "Cluster",
                [
                    new("up", UpCommand.Build),
                    new("down", DownCommand.Build),
                    new("status", StatusCommand.Build),
                    new("storage", StorageCommand.Build),
                    new("doctor", DoctorCommand.Build),
                    new("upgrade", UpgradeCommand.Build),
                ]
            ),
            new(
                "Deletion",
                [
                    new("rm", RemoveCommand.Build),
                    new("trash", TrashCommand.Build),
                    new("retention", RetentionCommand.Build),
                ]
            ),
            new(
                "Security",
                [
                    new("project", ProjectCommand.Build),
                    new("key", KeyCommand.Build),
                    new("token", TokenCommand.Build),
                    new("audit", AuditCommand.Build),
                    new("erasure", ErasureCommand.Build),
                ]
            ),
            new("Shell", [new("completion", CompletionCommand.Build)]),
        ];
}
