using System.CommandLine;
using OrleansMl.Cli.Deletion;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Serving.Schedules;

namespace OrleansMl.Cli.Serving;

internal static class ScheduleCommand
{
    private const string Example = "nightly";

    private static readonly SingleResourceCommands One = new("oml schedule", Name, Example);

    public static Command Build() =>
        new Command("schedule", "Score datasets on a cron schedule.")
        {
            Create(),
            Check(),
            List(),
            One.Shows(
                "show",
                "Show a schedule and its recent runs.",
                (session, name) => session.Client.Schedules.GetAsync(name, session.Stopping),
                ScheduleText.Show
            ),
            Next(),
            One.Shows(
                "pause",
                "Pause a schedule.",
                (session, name) => session.Client.Schedules.PauseAsync(name, session.Stopping),
                ScheduleText.Show
            ),
            One.Shows(
                "resume",
                "Resume a paused schedule; runs missed while it was paused are skipped.",
                (session, name) => session.Client.Schedules.ResumeAsync(name, session.Stopping),
                ScheduleText.Show
            ),
            Run(),
            Delete(),
        }.Examples(
            $"oml schedule create {Example} examples/serving/batch-schedule.yaml",
            $"oml schedule next {Example} --count 20",
            $"oml schedule run {Example}"
        );

    private static Command Create()
    {
        var command = new Command("create", "Create or replace a schedule.");
        var name = Name(command);
        var file = File(command);
        var expected = command.Option<long?>(
            "--expected REVISION",
            "Save the schedule only if the stored schedule is still at this revision. The value 0 means that the schedule must not exist yet."
        );
        command.Examples($"oml schedule create {Example} examples/serving/batch-schedule.yaml");
        return command.Shows(
            async session =>
                await session.Client.Schedules.SetAsync(
                    session.Get(name),
                    await TextFiles.ReadAsync(session, session.Get(file)),
                    session.Get(expected),
                    session.Stopping
                ),
            ScheduleText.Show
        );
    }

    private static Command Check()
    {
        var command = new Command("check", "Validate a schedule and show when it would fire.");
        var file = File(command);
        var count = Count(command);
        command.Examples("oml schedule check examples/serving/batch-schedule.yaml");
        return command.Shows(
            async session =>
                await session.Client.Schedules.ValidateAsync(
                    await TextFiles.ReadAsync(session, session.Get(file)),
                    session.Get(count),
                    session.Stopping
                ),
            ScheduleText.Show
        );
    }

    private static Command List()
    {
        var command = new Command("list", "List schedules, newest first.");
        var limit = command.Option("--limit", "Maximum number of items to show.", otherwise: 50);
        command.Examples("oml schedule list");
        return command.Lists(
            session => session.Client.Schedules.ListAsync(session.Get(limit), session.Stopping),
            ("schedule", s => s.Name),
            ("cron", s => s.Cron),
            ("time zone", s => s.TimeZone),
            ("scoring job", s => ScheduleText.DescribeRequest(s.Batch)),
            ("next", s => s.Paused ? "paused" : TextFormat.Time(s.Next)),
            ("last", s => s.LastFiring is null ? "" : ScheduleText.Firing(s.LastFiring))
        );
    }

    private static Command Next()
    {
        var command = new Command("next", "Show the next times a schedule will run.");
        var name = Name(command);
        var count = Count(command);
        command.Examples($"oml schedule next {Example} --count 20");
        return command.Shows(
            session =>
                session.Client.Schedules.NextAsync(
                    session.Get(name),
                    session.Get(count),
                    session.Stopping
                ),
            ScheduleText.Show
        );
    }

    private static Command Run()
    {
        var command = new Command("run", "Fire a schedule now, regardless of its cron expression.");
        var name = Name(command);
        var id = command.Option<string?>(
            "--command-id ID",
            "Idempotency key. If this ID was used before, the earlier result is returned and the schedule does not fire again. Default: a new ID."
        );
        command.Examples($"oml schedule run {Example}");
        return command.Runs(async session =>
        {
            var firing = await session.Client.Schedules.RunAsync(
                session.Get(name),
                session.Get(id),
                session.Stopping
            );
            session.Result(firing, ScheduleText.Firing(firing));
            return firing.Outcome is FiringOutcome.Failed ? ExitCodes.Failed : ExitCodes.Done;
        });
    }

    private static Command Delete()
    {
        var command = new Command(
            "delete",
            "Move a schedule to the trash; its active jobs continue."
        );
        var name = Name(command);
        command.Examples($"oml schedule delete {Example}");
        return command.Deletes(DeletionKinds.Schedule, name);
    }

    private static Argument<string> Name(Command command) =>
        command.Argument<string>("SCHEDULE", "The schedule's name.");

    private static Argument<string> File(Command command) =>
        command.Argument<string>(
            "FILE",
            "A YAML or JSON file that defines the schedule. Use '-' to read standard input."
        );

    private static Option<int> Count(Command command) =>
        command.Option("--count", "Number of upcoming run times to show, 1 to 100.", otherwise: 10);
}
