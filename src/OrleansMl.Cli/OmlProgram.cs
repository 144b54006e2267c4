using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using OrleansMl.Cli.Code;
using OrleansMl.Cli.Datasets;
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
using OrleansMl.Cli.Serving;
using OrleansMl.Cli.Training;
using OrleansMl.Cli.Trust;
using OrleansMl.Cli.Work;

namespace OrleansMl.Cli;

/// <summary>The command line <c>oml</c>.</summary>
internal sealed class OmlProgram(CliEnvironment environment)
{
    /// <summary>Runs one command line.</summary>
    /// <returns>The exit code, see <see cref="ExitCodes"/>.</returns>
    public async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellationToken)
    {
        var result = Build().Parse(InstalledExamples.Place(args, AppContext.BaseDirectory));
        if (result.Action is ParseErrorAction error)
            // The message alone: a screen of help would hide it.
            error.ShowHelp = false;
        var code = await result.InvokeAsync(
            new CliInvocation(environment)
            {
                Output = environment.Out,
                Error = environment.Error,
                // Signals are the caller's: a command may take long to end in order.
                ProcessTerminationTimeout = null,
                EnableDefaultExceptionHandler = false,
            },
            cancellationToken
        );
        return result.Action is ParseErrorAction ? ExitCodes.BadInput : code;
    }

    /// <summary>All commands.</summary>
    public static RootCommand Build()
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
        var groups = BuildGroups();
        foreach (var command in groups.SelectMany(group => group.Commands))
            root.Subcommands.Add(command);

        root.Examples(
            "oml up                                        start a single-process cluster",
            "oml dataset import fashion *-ubyte.gz         import IDX, CSV, Excel, JSON or Parquet files",
            "oml train examples/fashion-cnn.yaml --follow  train and watch",
            "oml predict fashion --images t10k-images-idx3-ubyte.gz --index 0"
        );
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new CommandHelp((HelpAction)help.Action!, groups);
        return root;
    }

    private static CommandGroup[] BuildGroups() =>
        [
            new(
                "Data and features",
                [
                    DatasetCommand.Build(),
                    FeatureCommand.Build(),
                    LabelCommand.Build(),
                    LineageCommand.Build(),
                ]
            ),
            new(
                "Training",
                [
                    AutoCommand.Build(),
                    TrainCommand.Build(),
                    SearchCommand.Build(),
                    NotebookCommand.Build(),
                    ScriptCommand.Build(),
                    RunsCommand.Build(),
                    ExperimentCommand.Build(),
                    EvaluateCommand.Build(),
                    FlCommand.Build(),
                ]
            ),
            new(
                "Models and predictions",
                [
                    ModelCommand.Build(),
                    PredictCommand.Build(),
                    FeedbackCommand.Build(),
                    PipelineCommand.Build(),
                    BatchCommand.Build(),
                    JobCommand.Build(),
                ]
            ),
            new(
                "Automation",
                [
                    FlowCommand.Build(),
                    ScheduleCommand.Build(),
                    TopicCommand.Build(),
                    SubscriptionCommand.Build(),
                    WorkCommand.Build(),
                ]
            ),
            new(
                "Cluster",
                [
                    UpCommand.Build(),
                    DownCommand.Build(),
                    StatusCommand.Build(),
                    DoctorCommand.Build(),
                    UpgradeCommand.Build(),
                ]
            ),
            new(
                "Security",
                [
                    ProjectCommand.Build(),
                    KeyCommand.Build(),
                    TokenCommand.Build(),
                    AuditCommand.Build(),
                ]
            ),
            new("Shell", [CompletionCommand.Build()]),
        ];
}
