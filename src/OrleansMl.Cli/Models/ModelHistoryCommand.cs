using System.CommandLine;
using System.Globalization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Cli.Models;

internal static class ModelHistoryCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // The scoring continues in the cluster, and the next call shows it.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    public static Command Build()
    {
        var command = new Command(
            "history",
            "Score each version on the batch that followed it, and on the test rows that each dataset version added, to show whether new data helped and earlier data was forgotten."
        );
        var model = command.Argument<string>("MODEL", "The model's name.");
        var limit = command.Option(
            "--limit",
            "Maximum number of versions, newest first.",
            otherwise: 15
        );
        command.Examples("oml model history fashion", "oml model history fashion --json");
        return command.Runs(async session =>
        {
            var history = await ReadAsync(session, session.Get(model), session.Get(limit));
            session.Result(history, () => Show(session, history));
            return ExitCodes.Done;
        });
    }

    private static async Task<ModelHistory> ReadAsync(CliSession session, string model, int limit)
    {
        var time = session.Environment.TimeProvider;
        var started = time.GetTimestamp();
        while (true)
        {
            var history = await session.Client.Models.GetHistoryAsync(
                model,
                limit,
                session.Stopping
            );
            if (history.PendingBatches == 0 || time.GetElapsedTime(started) > MaxWait)
                return history;

            await Task.Delay(Pause, time, session.Stopping);
        }
    }

    private static void ShowBatches(CliSession session, ModelHistory history)
    {
        var scored = history.Versions.Where(version => version.NextBatch is not null).ToList();
        if (scored.Count > 0)
        {
            session.Line(
                $"{history.BatchMetric} of {history.Model}'s versions on the batch that followed each"
            );
            session.Table(
                scored,
                ("version", version => $"{version.Version}"),
                ("batch", version => $"{version.NextBatch!.Dataset}"),
                ("rows", version => TextFormat.Count(version.NextBatch!.Rows)),
                ("this version", version => Text(version.NextBatch!.Score)),
                ("first version", version => Text(version.NextBatch!.FirstScore))
            );
            session.Line("");
        }
        if (history.PendingBatches > 0)
            session.Note(
                "note: Some batches are still being scored. Run the command again to see them."
            );
    }

    private static void Show(CliSession session, ModelHistory history)
    {
        ShowBatches(session, history);
        session.Line(
            $"{history.Metric} of {history.Model}'s versions, overall and by dataset version"
        );
        // A slice that spans several dataset versions groups those too old to have their own.
        int[] brought =
        [
            .. history
                .Versions.SelectMany(version => version.Parts)
                .Where(part => part.From == part.Until)
                .Select(part => part.Until)
                .Distinct()
                .Order(),
        ];
        session.Table(
            [
                "version",
                "parent",
                "dataset",
                "overall",
                "forgetting",
                .. brought.Select(version => $"@{version}"),
            ],
            history.Versions.Select(version =>
                (IReadOnlyList<string>)
                    [
                        $"{version.Version}",
                        $"{version.Parent}",
                        $"{version.Dataset}",
                        Text(version.Score) + (version.IsScoredOnEvents ? " (events)" : ""),
                        Text(version.Forgetting),
                        .. brought.Select(rows =>
                            Text(
                                ModelHistories.Find(
                                    version
                                        .Parts.FirstOrDefault(part =>
                                            part.From == rows && part.Until == rows
                                        )
                                        ?.Metrics,
                                    history.Metric
                                )
                            )
                        ),
                    ]
            )
        );

        var datasets = history.Versions.Select(version => version.Dataset?.Name).OfType<string>();
        if (datasets.Distinct().Skip(1).Any())
            session.Note(
                "note: Versions from different datasets were scored on different test rows, so their scores are not comparable. To compare them, run oml model evaluate on one dataset."
            );
        if (history.Versions.Any(version => version.IsScoredOnEvents))
            session.Note(
                "note: Scores marked (events) come from online learning and were not measured on the test rows. To get comparable scores for those versions, run oml model evaluate."
            );
    }

    private static string Text(double? value) =>
        value?.ToString("0.000", CultureInfo.InvariantCulture) ?? "";
}
