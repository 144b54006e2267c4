using System.CommandLine;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts.Serving.Backtests;
using OrleansMl.Retraining.Core.Backtests;

namespace OrleansMl.Cli.Models;

/// <summary><c>oml model backtest</c>.</summary>
internal static class BacktestCommand
{
    // The options that are passed on as strings. Each has the name of its key.
    private static readonly (string Option, string Help)[] TextOptions =
    [
        (
            "--dataset DATASET",
            "The table to replay. Default: the dataset of the model or the configuration."
        ),
        (
            "--time COLUMN",
            "The date column with the time of each row's prediction. Default: that of the training, or the only date column."
        ),
        (
            "--known-at COLUMN",
            "The date column with the time at which each label became known. Default: that of the training."
        ),
        (
            "--delay DURATION",
            "How long after its prediction each label is known, such as 3d, instead of --known-at. Default: at once."
        ),
        (
            "--rule COLUMN",
            "The column with the predictions of today's rule. The rule serves until a model clearly beats it, and is scored in every period."
        ),
        (
            "--start TIME",
            "The time of the first training, such as 2026-03-01; with --rule, it may precede all rows. Default: after a third of the rows."
        ),
        (
            "--period DURATION",
            "The length of the reported periods. Default: --every, or a round length that gives at most 30."
        ),
        (
            "--every DURATION",
            "The time between cycles, such as 7d. Default: they start as for a live model."
        ),
        (
            "--wait DURATION",
            "How long a prediction waits for its outcome. Default: the model's setting, or 60d."
        ),
        (
            "--default-outcome VALUE",
            "The class or number that applies if no outcome has arrived after --wait."
        ),
    ];

    public static Command Build()
    {
        var command = new Command(
            "backtest",
            "Replay a table through continuous training, and compare it with a constant, never updating and retraining. Changes no model."
        ).Examples(
            "oml model backtest returns --known-at returned_at --plot backtest.html",
            "oml model backtest --dataset orders --target late --delay 3d --every 7d",
            "oml model backtest --training returns.yaml --start 2026-03-01"
        );
        var model = command.Argument<string?>(
            "MODEL",
            "A classifier or regression, whose training configuration and settings are used."
        );
        model.Arity = ArgumentArity.ZeroOrOne;
        var training = command.Option<string?>(
            "--training FILE",
            "A training configuration, instead of MODEL; - reads standard input."
        );
        var target = command.Option<string?>(
            "--target COLUMN",
            "The column of --dataset to predict with default settings, instead of MODEL."
        );
        var except = command.Option<string[]>(
            "--except COLUMN",
            "With --target: a column that is no input. You can repeat this option."
        );
        var texts = Array.ConvertAll(TextOptions, each =>
            command.Option<string?>(each.Option, each.Help)
        );
        var minOutcomes = command.Option<int?>(
            "--min-outcomes N",
            "How many new outcomes start a cycle. Default: the model's setting, or a twentieth of the rows."
        );
        var noRetraining = command.Option<bool>(
            "--no-retraining",
            "Leave out the comparison with trainings from scratch, which can take most of the time."
        );
        var plot = command.Option<string?>(
            "--plot FILE",
            "Write the plots and tables to this HTML file."
        );
        var output = command.Option<string?>(
            "--output FILE",
            "Write each replayed row's label, predictions and held cause to this CSV file."
        );
        command.Validates(result =>
        {
            string?[] subjects =
            [
                result.GetValue(model),
                result.GetValue(training),
                result.GetValue(target),
            ];
            if (subjects.Count(subject => subject is not null) != 1)
                result.AddError("specify exactly one of MODEL, --training and --target.");
        });

        return command.Runs(async session =>
        {
            var keys = new Dictionary<string, object?>
            {
                ["model"] = session.Get(model),
                ["training"] = session.Get(training) is { } file
                    ? await TextFiles.ReadAsync(session, file)
                    : null,
                ["target"] = session.Get(target),
                ["except"] = session.Get(except),
                ["min_outcomes"] = session.Get(minOutcomes),
                ["retrain"] = !session.Get(noRetraining),
            };
            foreach (var option in texts)
                keys[option.Name[2..].Replace('-', '_')] = session.Get(option);

            var task = await TaskRunner.RunAsync(session, BacktestDocument.Kind, "replaying", keys);
            var result = task.ResultAs<BacktestResult>();
            session.Result(result, () => BacktestText.Show(session, result));
            await DownloadAsync(session, task.Id, BacktestResult.PlotFile, session.Get(plot));
            await DownloadAsync(session, task.Id, BacktestResult.RowsFile, session.Get(output));
        });
    }

    private static async Task DownloadAsync(
        CliSession session,
        string task,
        string file,
        string? path
    )
    {
        if (path is not null)
            await session.Client.Work.DownloadAsync(task, file, path, session.Stopping);
    }
}
