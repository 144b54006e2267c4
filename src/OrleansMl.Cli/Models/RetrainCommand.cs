using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cli.Models;

internal static class RetrainCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static Command Build()
    {
        var command = new Command(
            "retrain",
            "Update a model from its reported outcomes, or a recommender from its topic: continuously, or one cycle now."
        );
        var model = command.Argument<string>(
            "MODEL",
            "The name of a trained classifier, regression or recommender."
        );
        var continuous = command.Option<bool>(
            "--continuous",
            "Turn continuous training on, or change the settings that you name."
        );
        var stop = command.Option<bool>(
            "--stop",
            "Turn continuous training off. Its rows and versions stay."
        );
        var status = command.Option<bool>(
            "--status",
            "Print what the last cycle did and what the next one waits for, and start none."
        );
        var report = command.Option<bool>(
            "--report",
            "Print a period's cycles and held rows, and its loss and cost against the rule, the first version and a constant."
        );
        var since = command.Option<string?>(
            "--since",
            "With --report: the period's beginning, such as 2026-03-01, in UTC unless it has an offset. By default, all predictions count."
        );
        var until = command.Option<string?>(
            "--until",
            "With --report: the period's end, which is excluded. The default is now."
        );
        var accept = command.Option<bool>(
            "--accept",
            "Learn the rows of the last incident that were held back, because their change is real. For a recommender, resume the updates after a rollback."
        );
        var follow = command.Option<bool>(
            "--follow",
            "Wait for the cycle, and exit with code 1 if it fails."
        );
        var settings = new RetrainSettings(command);
        command.Examples(
            "oml model retrain parcels-late --continuous",
            "oml model retrain clicks --continuous --key impression --keep user --default-outcome no --wait 1h",
            "oml model retrain parcels-late --follow",
            "oml model retrain parcels-late --report --since 2026-03-01 --until 2026-04-01"
        );
        command.Validates(result =>
        {
            if (new[] { continuous, stop, status, report, accept }.Count(result.GetValue) > 1)
                result.AddError(
                    "specify at most one of --continuous, --stop, --status, --report and --accept."
                );
            else if (result.GetValue(follow) && (result.GetValue(stop) || result.GetValue(status)))
                result.AddError("--follow waits for a cycle, but --stop and --status start none.");
            else if (result.GetValue(follow) && result.GetValue(report))
                result.AddError("--follow waits for a cycle, but --report starts none.");
            else if (
                !result.GetValue(report)
                && (result.GetValue(since) ?? result.GetValue(until)) is not null
            )
                result.AddError("--since and --until choose the period of --report.");
            else if (!result.GetValue(continuous) && settings.FindGiven(result) is { } setting)
                result.AddError(
                    $"{setting} is a setting of continuous training, so it needs --continuous."
                );
        });

        return command.Runs(async session =>
        {
            var name = session.Get(model);
            var models = session.Client.Models;
            if (session.Get(report))
            {
                var period = await models.GetRetrainingReportAsync(
                    name,
                    session.GetTime(since, DateTimeStyles.AssumeUniversal)
                        ?? DateTimeOffset.UnixEpoch,
                    session.GetTime(until, DateTimeStyles.AssumeUniversal),
                    session.Stopping
                );
                session.Result(period, () => RetrainingReportText.Show(session, period));
                return ExitCodes.Done;
            }

            var current = await (
                session.Get(continuous) ? StartAsync(session, name, settings)
                : session.Get(stop) ? models.StopRetrainingAsync(name, session.Stopping)
                : session.Get(status) ? models.GetRetrainingAsync(name, session.Stopping)
                : models.RetrainAsync(name, session.Get(accept), session.Stopping)
            );
            var hasFailed = false;
            if (session.Get(follow) && current.Run is { } run)
            {
                var ended = await WaitAsync(session, current.Flow, run);
                hasFailed = ended.Phase is not WorkPhase.Succeeded;
                current = await models.GetRetrainingAsync(name, session.Stopping) with
                {
                    Run = run,
                };
            }

            session.Result(current, $"{name}: {current.Summary}");
            if (session.Get(continuous))
                session.Note(
                    $"{(current.Topic is { } topic ? $"The events of the topic '{topic}'" : "Predictions with outcomes")} become rows of the dataset '{current.Dataset}'. 'oml flow print {current.Flow}' prints the flow."
                );
            return hasFailed ? ExitCodes.Failed : ExitCodes.Done;
        });
    }

    private static async Task<RetrainingStatus> StartAsync(
        CliSession session,
        string model,
        RetrainSettings settings
    )
    {
        var serving = await session.Client.Models.GetServingAsync(model, session.Stopping);
        return await session.Client.Models.StartRetrainingAsync(
            model,
            settings.Apply(session, serving.Policy.Retraining ?? new()),
            session.Stopping
        );
    }

    // A run that waits for an earlier one has no task yet.
    private static async Task<WorkSnapshot> WaitAsync(CliSession session, string flow, string run)
    {
        while ((await session.Client.Flows.GetAsync(flow, session.Stopping)).Pending?.Job == run)
            await Task.Delay(Pause, session.Environment.TimeProvider, session.Stopping);
        return await session
            .Client.Work.WatchAsync(run, session.Stopping)
            .LastAsync(session.Stopping);
    }
}
