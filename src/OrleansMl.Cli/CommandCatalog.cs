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

/// <summary>The top-level commands, in the order of the first help page.</summary>
internal static class CommandCatalog
{
    /// <summary>What a new user runs first.</summary>
    public static IReadOnlyList<(string Line, string Summary)> CommonPath { get; } =
    [
        ("up --detach", "Start a cluster on this machine"),
        ("dataset import NAME FILE", "Import a table, texts or photos"),
        ("auto DATASET --target COLUMN", "Find the best model and serve it"),
        ("train CONFIG --follow", "Or train your own configuration"),
        ("model promote MODEL", "Serve the latest version if it is better"),
        ("predict MODEL --row age=41", "Get a prediction"),
        ("status", "Show the silos, slots and queue"),
        ("down", "Stop the cluster on this machine"),
    ];

    public static IReadOnlyList<CommandGroup> Groups { get; } =
    [
        new(
            "Data",
            [
                new("dataset", DatasetCommand.Build, "Import, validate, join and export data"),
                new("connection", ConnectionCommand.Build, "Databases and buckets to import from"),
                new(
                    "feature-view",
                    FeatureCommand.Build,
                    "Features shared by training and serving"
                ),
                new("labeling", LabelingCommand.Build, "Label rows with functions and by hand"),
                new("lineage", LineageCommand.Build, "Where a model or dataset came from"),
            ]
        ),
        new(
            "Training",
            [
                new("run", RunsCommand.Build, "Training runs"),
                new("search", SearchCommand.Build, "Hyperparameter searches"),
                new("federated-job", FlCommand.Build, "Training on devices"),
                new("script", ScriptCommand.Build, "Run your Python or C# code on the cluster"),
                new("notebook", NotebookCommand.Build, "Run a Jupyter notebook on the cluster"),
                new("experiment", ExperimentCommand.Build, "Groups of tracked runs, as in MLflow"),
                new(
                    "tracked-run",
                    TrackedRunCommand.Build,
                    "Filter and compare parameters and metrics"
                ),
            ]
        ),
        new(
            "Serving and automation",
            [
                new(
                    "model",
                    () =>
                        ModelCommand.Build(
                            EvaluateCommand.Build(),
                            FeedbackCommand.Build(),
                            ExplainCommand.Build()
                        ),
                    "Import, evaluate, promote, monitor and export models"
                ),
                new("recommend", RecommendCommand.Build, "The best items for a user"),
                new("pipeline", PipelineCommand.Build, "Several models served under one name"),
                new("job", JobCommand.Build, "Batch scoring"),
                new("schedule", ScheduleCommand.Build, "Batch scoring at set times"),
                new("topic", TopicCommand.Build, "Streams of events"),
                new(
                    "subscription",
                    SubscriptionCommand.Build,
                    "A prediction for each event of a topic"
                ),
                new("learner", LearnerCommand.Build, "A model or an anomaly detector for each key"),
                new(
                    "flow",
                    FlowCommand.Build,
                    "Workflows that run on a schedule, new data or alerts"
                ),
                new("task", WorkCommand.Build, "Background tasks of every kind"),
            ]
        ),
        new(
            "Administration",
            [
                new("project", ProjectCommand.Build, "Teams, their quotas and shared resources"),
                new("key", KeyCommand.Build, "API keys and their limits"),
                new("token", TokenCommand.Build, "Access tokens for Orleans clients"),
                new("audit", AuditCommand.Build, "Who changed what"),
                new("erasure", ErasureCommand.Build, "Erase a person's data everywhere"),
                new("storage", StorageCommand.Build, "Disk usage and cleanup"),
                new("trash", TrashCommand.Build, "Restore or purge deleted resources"),
                new("retention", RetentionCommand.Build, "Delete old versions automatically"),
                new("upgrade", UpgradeCommand.Build, "Finish an upgrade of the silos"),
                new("doctor", DoctorCommand.Build, "Check that this machine can run a silo"),
                new("completion", CompletionCommand.Build, "Tab completion for bash and zsh"),
            ]
        ),
    ];

    public static IReadOnlyList<CommandEntry> All { get; } =
    [
        new("up", UpCommand.Build),
        new("auto", AutoCommand.Build),
        new("train", TrainCommand.Build),
        new("predict", PredictCommand.Build),
        new("status", StatusCommand.Build),
        new("down", DownCommand.Build),
        .. Groups.SelectMany(group => group.Commands),
    ];

    public static CommandEntry? Find(string name) =>
        All.FirstOrDefault(entry => entry.Name == name);
}
