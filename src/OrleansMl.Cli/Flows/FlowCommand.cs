using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Text.Json;
using OrleansMl.Cli.Code;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Training;
using OrleansMl.Cli.Work;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Cli.Flows;

internal static class FlowCommand
{
    private const string Example = "nightly";

    private static readonly SingleResourceCommands One = new("oml flow", Name, Example);

    public static Command Build() =>
        new Command("flow", "Manage workflows that run on a schedule, on new data or on alerts.")
        {
            Create(),
            Check(),
            FromRun(),
            List(),
            One.Shows(
                "show",
                "Show a flow and the outcomes of its recent triggers.",
                (session, name) => session.Client.Flows.GetAsync(name, session.Stopping),
                FlowText.Show
            ),
            One.Shows(
                "print",
                "Print a flow's definition, which 'oml flow create' accepts after an edit.",
                (session, name) => session.Client.Flows.GetAsync(name, session.Stopping),
                (session, flow) =>
                {
                    foreach (
                        var line in flow.Document.TrimEnd().ReplaceLineEndings("\n").Split('\n')
                    )
                        session.Line(line);
                }
            ),
            One.Shows(
                "next",
                "Show upcoming runs with their times and triggers.",
                (session, name) => session.Client.Flows.GetAsync(name, session.Stopping),
                FlowText.Next
            ),
            One.Shows(
                "pause",
                "Pause a flow.",
                (session, name) => session.Client.Flows.PauseAsync(name, session.Stopping),
                FlowText.Next
            ),
            One.Shows(
                "resume",
                "Resume a paused flow; runs missed while it was paused are skipped.",
                (session, name) => session.Client.Flows.ResumeAsync(name, session.Stopping),
                FlowText.Next
            ),
            Run(),
            Backfill(),
            Watch(),
            Delete(),
        }.Examples(
            $"oml flow create {Example} examples/flow.yaml",
            $"oml flow run {Example}",
            $"oml flow next {Example}"
        );

    private static Command Create()
    {
        var command = new Command("create", "Create or replace a flow.");
        var name = Name(command);
        var file = File(command);
        var expected = command.Option<long?>(
            "--expected REVISION",
            "Save the flow only if the stored flow is still at this revision. The value 0 means that the flow must not exist yet."
        );
        command.Examples($"oml flow create {Example} examples/flow.yaml");
        return command.Shows(
            async session =>
            {
                var text = await CodePinning.ReadAsync(session, session.Client, session.Get(file));
                var flow = await session.Client.Flows.SetAsync(
                    session.Get(name),
                    text,
                    session.Get(expected),
                    session.Stopping
                );
                if (FlowDocument.TryParse(text, out var plan, out _))
                {
                    foreach (var warning in FlowPlaceholders.FindUnresolvable(plan))
                        session.Note($"warning: {warning}");
                }
                return flow;
            },
            FlowText.Next
        );
    }

    private static Command Check()
    {
        var command = new Command("check", "Validate a flow and show what it would do and when.");
        var file = File(command);
        command.Examples("oml flow check examples/flow.yaml");
        return command.Shows(
            async session =>
                await session.Client.Flows.CheckAsync(
                    await CodePinning.ReadAsync(session, client: null, session.Get(file)),
                    session.Stopping
                ),
            FlowText.Check
        );
    }

    private static Command FromRun()
    {
        var command = new Command(
            "from-run",
            "Turn a training run into a flow that validates new data, retrains, and serves the new model if it is better."
        );
        var name = Name(command);
        var run = command.Argument<string>("RUN", "The run's id.");
        var print = command.Option<bool>(
            "--print",
            "Print the flow's definition without saving it, so that you can edit it first."
        );
        command.Examples(
            $"oml flow from-run {Example} run-1",
            $"oml flow from-run {Example} run-1 --print"
        );
        return command.Runs(async session =>
        {
            var done = await session.Client.Runs.GetAsync(
                RunsCommand.Id(session.Get(run)),
                session.Stopping
            );
            var dataset = SourceOf(done.Spec);
            var document = TrainingFlowGenerator.Write(done.Spec.Config, done.Spec.Model, dataset);
            if (session.Get(print))
            {
                session.Line(document);
                return;
            }
            await RequireTestRowsAsync(session, dataset);
            var flow = await session.Client.Flows.SetAsync(
                session.Get(name),
                document,
                expected: null,
                session.Stopping
            );
            session.Result(flow, () =>
            {
                session.Line(document);
                FlowText.Next(session, flow);
            });
        });
    }

    // With features, the run's own dataset holds the joined rows, which never receive new data.
    private static string SourceOf(TrainingRunSpec run)
    {
        if (run.Data?.Source is { } source)
            return source.Name;
        return StoredConfigs.Find(run.Config)?.Dataset.Name ?? run.Dataset.Name;
    }

    // 'oml auto FILE' trains on all rows, and appended rows inherit that split policy.
    private static async Task RequireTestRowsAsync(CliSession session, string dataset)
    {
        var data = await session.Client.Datasets.GetVersionAsync(
            dataset,
            cancellationToken: session.Stopping
        );
        if (
            data.Splits is { Test: 0, Column: null }
            && data.Statistics.All(split => split.Split != "test" || split.Rows == 0)
        )
            throw new InvalidInputException(
                $"{data.Id} has no test split, so a flow cannot determine whether a new model version is better. To get a test split, import the file again ('oml dataset import {dataset} FILE'). Then train on the new dataset version."
            );
    }

    private static Command List()
    {
        var command = new Command("list", "List flows, newest first.");
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml flow list");
        return command.Lists(
            session => session.Client.Flows.ListAsync(session.Get(limit), session.Stopping),
            ("flow", f => f.Name),
            ("next", f => f.IsPaused ? "paused" : TextFormat.Time(f.Next)),
            ("triggers", f => string.Join(", ", f.Awaited)),
            ("last", f => f.LastFiring is null ? "" : FlowText.Firing(f.LastFiring))
        );
    }

    private static Command Run()
    {
        var command = new Command("run", "Run a flow now, and watch it.");
        var name = Name(command);
        var values = command.Option<string[]>(
            "--parameter NAME=VALUE",
            "Override one of the flow's parameters. You can repeat this option."
        );
        var from = command.Option<string?>(
            "--from STEP",
            "Start at this step, and reuse an earlier run's results for the preceding steps."
        );
        var of = command.Option<string?>(
            "--of RUN",
            "With --from, reuse the results of the run that has this ID. Default: the latest run."
        );
        var detach = command.Option<bool>("--detach", "Don't wait for completion.");
        var id = command.Option<string?>(
            "--command-id ID",
            "An idempotency key. If you repeat the command with the same ID, the original run is returned. Default: a new ID."
        );
        command.Examples(
            $"oml flow run {Example}",
            $"oml flow run {Example} --parameter target=late",
            $"oml flow run {Example} --from train"
        );
        return command.Runs(async session =>
        {
            var firing = await session.Client.Flows.RunAsync(
                session.Get(name),
                new FlowRunRequest
                {
                    Parameters = session.Get(values) is { Length: > 0 } given
                        ? Values(given)
                        : null,
                    From = session.Get(from),
                    SourceRunId = session.Get(of),
                },
                session.Get(id),
                session.Stopping
            );
            if (!session.Get(detach))
                return await FlowFollower.FollowAsync(
                    session,
                    session.Client,
                    session.Get(name),
                    firing
                );
            session.Result(firing, FlowText.Firing(firing));
            return firing.Outcome is FiringOutcome.Failed or FiringOutcome.Overlapped
                ? ExitCodes.Failed
                : ExitCodes.Done;
        });
    }

    private static Command Backfill()
    {
        var command = new Command(
            "backfill",
            "Run a flow for earlier dataset versions or past scheduled times, and watch the runs."
        );
        var name = Name(command);
        var dataset = command.Option<string?>(
            "--dataset NAME",
            "The dataset whose versions are backfilled."
        );
        var versions = command.Option<string?>(
            "--versions FROM-TO",
            "Versions to backfill, such as 3 or 3-9. Default: all."
        );
        var from = command.Option<string?>(
            "--from TIME",
            "Backfill the scheduled runs from this time on. The time is local unless it has a UTC offset."
        );
        var until = command.Option<string?>(
            "--until TIME",
            "Backfill the scheduled runs up to this time. Default: now."
        );
        var parallel = command.Option(
            "--parallel",
            "Maximum concurrent runs, 1 to 100.",
            otherwise: 1
        );
        command.Examples(
            $"oml flow backfill {Example} --dataset parcels --versions 1-3",
            $"oml flow backfill {Example} --from 2026-03-01 --until 2026-03-31 --parallel 4"
        );
        return command.Runs(async session =>
        {
            var (first, last) = Versions(session.Get(versions));
            var start = session.GetTime(from, DateTimeStyles.AssumeLocal);
            var end = session.GetTime(until, DateTimeStyles.AssumeLocal);
            var work = await session.Client.Flows.BackfillAsync(
                session.Get(name),
                new FlowBackfill
                {
                    Dataset = session.Get(dataset),
                    FirstVersion = first,
                    LastVersion = last,
                    From = start,
                    Until = end,
                    Parallel = session.Get(parallel),
                },
                session.Stopping
            );
            if (start is not null && !session.Json)
                session.Line($"backfilling from {Bound(start)} until {Bound(end)}");
            return await WorkFollower.FollowAsync(session, work.Id);
        });

        static string Bound(DateTimeOffset? time) =>
            time?.ToString("yyyy-MM-dd HH:mm:sszzz", CultureInfo.InvariantCulture) ?? "now";
    }

    private static (int First, int? Last) Versions(string? text)
    {
        if (text is null)
            return (1, null);
        var parts = text.Split('-');
        return
            parts.Length <= 2
            && int.TryParse(parts[0], out var first)
            && int.TryParse(parts[^1], out var last)
            && first >= 1
            && last >= first
            ? (first, last)
            : throw new InvalidInputException(
                $"--versions: expected a version such as 3, or a range such as 3-9, got '{text}'."
            );
    }

    private static Command Watch()
    {
        var command = new Command(
            "watch",
            "Watch a run until it ends. The exit code is 1 if the run does not succeed. Pass a flow's name to watch its newest run."
        );
        var run = command.Argument<string>("RUN", "The run's id, or the flow's name.");
        command.Examples($"oml flow watch {Example}");
        return command.Runs(async session =>
        {
            var id = session.Get(run);
            if (await FindAsync(session, id) is { } flow)
                id = flow.Run ?? throw new NotFoundException($"The flow '{id}' has not run yet.");
            return await FlowFollower.FollowAsync(session, session.Client, id);
        });
    }

    private static Command Delete()
    {
        var command = new Command("delete", "Move a flow to the trash; its active runs continue.");
        var name = Name(command);
        command.Examples($"oml flow delete {Example}");
        return command.Deletes(DeletionKinds.Flow, name);
    }

    private static async Task<FlowSnapshot?> FindAsync(CliSession session, string name)
    {
        try
        {
            return await session.Client.Flows.GetAsync(name, session.Stopping);
        }
        catch (OrleansMlException error) when (error.Status is HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    private static Dictionary<string, string> Values(string[] given) =>
        given.ToDictionary(
            value => value.Split('=', 2)[0],
            value =>
                value.Split('=', 2) is [_, var text]
                    ? text
                    : throw new InvalidInputException(
                        $"--parameter: expected NAME=VALUE, got '{value}'."
                    )
        );

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("FLOW", "The flow's name.");

    private static Argument<string> File(Command command) =>
        command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the flow. Use '-' to read standard input."
        );
}
