using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Training;

internal static class RunsCommand
{
    private static readonly SingleResourceCommands One = new(
        "oml run",
        Run,
        "01jd3k8v9x2m4n6p8q0r1s2t3v"
    );

    public static Command Build() =>
        new Command("run", "Start, watch, compare and export training runs.")
        {
            List(),
            One.Shows(
                "show",
                "Show a run: attempts, scores, errors.",
                (session, run) => session.Client.Runs.GetAsync(Id(run), session.Stopping),
                RunText.Show
            ),
            TrainCommand.Build("oml run", "create"),
            One.Runs(
                "watch",
                "Watch a run until it ends. Exit with code 1 if the run does not succeed. With --json, print one event per line.",
                (session, run) => RunFollower.FollowAsync(session, Id(run), eachEvent: true)
            ),
            One.Shows(
                "cancel",
                "Stop a run.",
                async (session, run) =>
                {
                    var response = await session.Client.Runs.CancelAsync(Id(run), session.Stopping);
                    return response.Phase is TrainingRunPhase.Cancelled || response.CancelRequested
                        ? response
                        : throw new ConflictException(
                            $"run {run} cannot be cancelled: it {PhaseText.WithVerb(response.Phase)}."
                        );
                },
                PrintStatus
            ),
            One.Shows(
                "resume",
                "Resume a failed or cancelled run from its latest checkpoint.",
                (session, run) => session.Client.Runs.ResumeAsync(Id(run), session.Stopping),
                PrintStatus
            ),
            Compare(),
            RunExportCommand.Build(),
            RemoveCommand.For(
                DeletionKinds.Run,
                "Move a training run to the trash. Its model version is kept.",
                "oml run delete my-run"
            ),
        }.Examples(
            "oml run list --status running",
            "oml run watch RUN",
            "oml run compare RUN1 RUN2"
        );

    private static Command List()
    {
        var command = new Command("list", "List runs, newest first.");
        var status = command.Option<TrainingRunPhase[]>(
            "--status",
            "List only runs with this status. Repeat this option to include several statuses."
        );
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml run list", "oml run list --status failed --json");
        return command.Lists(
            session =>
                session.Client.Runs.ListAsync(
                    session.Get(status),
                    session.Get(limit),
                    session.Stopping
                ),
            ("run", r => r.Id.Value),
            ("name", r => r.Name),
            ("phase", r => RunText.Phase(r.Phase)),
            ("progress", r => RunText.Progress(r.Progress)),
            ("dataset", r => $"{r.Dataset}"),
            ("model", r => r.Version?.ToString() ?? r.Model),
            ("metrics", r => TextFormat.Metrics(r.Metrics, 2)),
            ("submitted", r => TextFormat.Time(r.SubmittedAt))
        );
    }

    private static Command Compare()
    {
        var command = new Command("compare", "Show runs side by side, scored on the same rows.");
        var ids = command.Argument<string[]>(
            "RUNS",
            "2 to 50 runs.",
            arity: new ArgumentArity(2, 50)
        );
        var split = command.Option(
            "--split",
            "The split whose scores are compared.",
            otherwise: "test"
        );
        split.AcceptOnlyFromAmong("train", "validation", "cross_validation", "test");
        command.Examples("oml run compare RUN1 RUN2 RUN3 --split validation");
        return command.Shows(
            session =>
                session.Client.Runs.CompareAsync(
                    session.Get(ids).Select(id => Id(id)).ToList(),
                    session.Get(split),
                    session.Stopping
                ),
            Show
        );
    }

    private static void Show(CliSession session, RunComparison comparison)
    {
        session.Line($"{comparison.Dataset}, split {comparison.Split}");
        var metrics = comparison
            .Runs.SelectMany(r => r.Metrics.Keys)
            .Distinct()
            .Order(StringComparer.Ordinal)
            .ToList();
        session.Table(
            ["run", "name", "model", "seconds", .. metrics],
            comparison.Runs.Select(
                IReadOnlyList<string> (r) =>
                    [
                        r.Id.Value,
                        r.Name,
                        r.Version?.ToString() ?? r.Model,
                        $"{r.TrainingSeconds:0.0}",
                        .. metrics.Select(m =>
                            r.Metrics.TryGetValue(m, out var value) ? TextFormat.Number(value) : ""
                        ),
                    ]
            )
        );
    }

    private static Argument<string> Run(Command command) =>
        command.Argument<string>("RUN", "The run's id.");

    internal static TrainingRunId Id(string text) =>
        TrainingRunId.TryParse(text, null, out var id)
            ? id
            : throw new InvalidInputException(
                $"'{text}' is not a valid run ID: expected lower-case letters, digits, '.', '_' and '-'."
            );

    private static void PrintStatus(CliSession session, TrainingRunSnapshot run) =>
        session.Line(
            $"{RunText.Status(run)}{(run.CancelRequested ? ", cancellation requested" : "")}"
        );
}
