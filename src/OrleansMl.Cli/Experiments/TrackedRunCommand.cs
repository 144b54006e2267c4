using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Documents;

namespace OrleansMl.Cli.Experiments;

/// <summary><c>oml tracked-run</c>.</summary>
internal static class TrackedRunCommand
{
    private const int DefaultRuns = 50;

    public static Command Build() =>
        new Command(
            "tracked-run",
            "Compare the runs of experiments: MLflow runs, training runs and search trials."
        )
        {
            List(),
            Show(),
            Compare(),
            RemoveCommand.For(
                DeletionKinds.TrackedRun,
                "Move a tracked run to the trash, with its metrics and files. In a project, write PROJECT.ID.",
                "oml tracked-run delete RUN"
            ),
        }.Examples(
            "oml tracked-run list churn --sort \"metrics.test_roc_auc DESC\"",
            "oml tracked-run compare RUN1 RUN2"
        );

    private static Command List()
    {
        var command = new Command(
            "list",
            "List runs with their metrics and the parameters that differ between runs."
        );
        var experiments = command.Argument<string[]>(
            "EXPERIMENTS",
            "The experiments' names; default: all experiments.",
            ArgumentArity.ZeroOrMore
        );
        command.Examples(
            "oml tracked-run list churn --sort \"metrics.test_roc_auc DESC\" --limit 10",
            "oml tracked-run list churn --filter \"tags.oml.kind = 'trial'\" --csv trials.csv"
        );
        return ListsRuns(command, session => session.Get(experiments));
    }

    /// <summary>Adds the options that filter, sort and export runs to a command, and makes it list them.</summary>
    public static Command ListsRuns(Command command, Func<CliSession, string[]> experiments)
    {
        var filter = command.Option<string?>(
            "--filter FILTER",
            "A filter in MLflow's syntax, such as \"metrics.rmse < 3 and params.depth = '4'\"."
        );
        var sort = command.Option<string[]>(
            "--sort KEY",
            "A sort key, such as \"metrics.rmse ASC\"; default: newest first. Repeat this option to sort by several keys."
        );
        var columns = command.Option<string[]>(
            "--column KEY",
            "Show this column, such as metrics.rmse, params.depth or tags.team. Repeat this option to show several columns."
        );
        var limit = command.Option<int?>(
            "--limit",
            $"Maximum number of runs; default: {DefaultRuns}, or all with --csv."
        );
        var csv = command.Option<string?>(
            "--csv FILE",
            "Write the runs to a CSV file, with all columns."
        );
        command.Validates(result =>
        {
            if (result.GetResult(csv) is not null && result.GetResult(columns) is not null)
                result.AddError(
                    "--column cannot be combined with --csv: the CSV file always contains all columns."
                );
        });

        return command.Runs(async session =>
        {
            var query = new ExperimentRunQuery
            {
                Experiments = experiments(session),
                Filter = session.Get(filter),
                OrderBy = session.Get(sort),
                Limit = session.Get(limit),
            };

            if (session.Get(csv) is { Length: > 0 } file)
            {
                var bytes = await session.Client.Experiments.DownloadRunsAsync(
                    query,
                    file,
                    session.Stopping
                );
                session.Result(new { file, bytes }, $"wrote {file} ({ByteSize.Format(bytes)})");
                return;
            }

            var table = await session.Client.Experiments.CompareRunsAsync(
                query with
                {
                    Limit = query.Limit ?? DefaultRuns,
                },
                session.Stopping
            );
            session.Result(table, () => RunTableText.List(session, table, session.Get(columns)));
        });
    }

    private static Command Show()
    {
        var command = new Command("show", "Show a run's parameters and metrics.");
        var run = command.Argument<string>("RUN", "The run's ID or name.");
        var experiments = Experiments(command);
        command.Examples("oml tracked-run show baseline --experiment churn");
        return command.Shows(
            session => CompareAsync(session, [session.Get(run)], session.Get(experiments)),
            RunTableText.Compare
        );
    }

    private static Command Compare()
    {
        var command = new Command(
            "compare",
            "Show runs side by side: the parameters that differ, and all metrics."
        );
        var runs = command.Argument<string[]>(
            "RUNS",
            "The IDs or names of 1 to 50 runs. If you give only one run, all of its parameters are shown.",
            new ArgumentArity(1, 50)
        );
        var experiments = Experiments(command);
        command.Examples("oml tracked-run compare baseline deeper --experiment churn");
        return command.Shows(
            session => CompareAsync(session, session.Get(runs), session.Get(experiments)),
            RunTableText.Compare
        );
    }

    private static Option<string[]> Experiments(Command command) =>
        command.Option<string[]>(
            "--experiment NAME",
            "Look for the runs only in this experiment. Repeat this option to search several experiments."
        );

    private static Task<ExperimentRunTable> CompareAsync(
        CliSession session,
        string[] runs,
        string[] experiments
    ) =>
        session.Client.Experiments.CompareRunsAsync(
            new ExperimentRunQuery { Runs = runs, Experiments = experiments },
            session.Stopping
        );
}
