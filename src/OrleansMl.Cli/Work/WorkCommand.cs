using System.CommandLine;
using OrleansMl.Cli.Code;
using OrleansMl.Cli.Deletion;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Work;

internal static class WorkCommand
{
    private static readonly SingleResourceCommands One = new(
        "oml task",
        Id,
        "import-3f9a1c0d5e7b2a4c6d8e0f12"
    );

    public static Command Build() =>
        new Command(
            "task",
            "Manage background tasks, such as imports, promotions and scripts, and download their files."
        )
        {
            List(),
            One.Shows(
                "show",
                "Show a task.",
                (session, work) =>
                    WithHintAsync(
                        session.Client.Work.GetAsync(work, session.Stopping),
                        "show",
                        work
                    ),
                WorkText.Show
            ),
            One.Runs(
                "watch",
                "Watch a task until it ends. Exit with code 1 if the task does not succeed.",
                (session, work) =>
                    WithHintAsync(WorkFollower.FollowAsync(session, work), "watch", work)
            ),
            Create(),
            One.Shows(
                "cancel",
                "Cancel a task.",
                async (session, work) =>
                {
                    var response = await WithHintAsync(
                        session.Client.Work.CancelAsync(work, session.Stopping),
                        "cancel",
                        work
                    );
                    return response.Phase is WorkPhase.Cancelled || response.CancelRequested
                        ? response
                        : throw new ConflictException(
                            $"task {work} cannot be cancelled: it {PhaseText.WithVerb(response.Phase)}."
                        );
                },
                PrintStatus
            ),
            One.Shows(
                "resume",
                "Resume a failed or cancelled task from its latest checkpoint.",
                (session, work) =>
                    WithHintAsync(
                        session.Client.Work.ResumeAsync(work, session.Stopping),
                        "resume",
                        work
                    ),
                PrintStatus
            ),
            LogsCommand.Build(),
            Download(),
            RemoveCommand.For(
                DeletionKinds.Task,
                "Move a task, such as a search, to the trash with its trials and steps.",
                "oml task delete my-search"
            ),
        }.Examples("oml task list", "oml task watch TASK", "oml task cancel TASK");

    // Training runs wait in the same queue as tasks, so their IDs are easily taken for task IDs.
    private static async Task<T> WithHintAsync<T>(Task<T> call, string verb, string id)
    {
        try
        {
            return await call;
        }
        catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.NotFound)
        {
            throw new NotFoundException(
                $"{error.Message} If '{id}' is a training run, use 'oml run {verb} {id}'.",
                error
            );
        }
    }

    private static Command List()
    {
        var command = new Command("list", "List tasks, newest first.");
        var status = command.Option<WorkPhase[]>(
            "--status",
            "List only tasks with this status. You can repeat this option."
        );
        var limit = command.Option("--limit", "Maximum number of tasks to show.", otherwise: 50);
        var all = command.Option<bool>("--all", "Include search trials.");
        command.Examples("oml task list", "oml task list --status running");
        return command.Lists(
            session =>
                session
                    .Client.Work.ListAsync(session.Get(status), cancellationToken: session.Stopping)
                    .Where(work => session.Get(all) || work.Kind != TrialDocument.Kind)
                    .Take(session.Get(limit)),
            ("task", w => w.Id),
            ("kind", w => w.Kind),
            ("phase", w => WorkText.Phase(w.Phase)),
            ("progress", w => WorkText.Progress(w.Progress)),
            ("by", w => w.SubmittedBy),
            ("submitted", w => TextFormat.Time(w.SubmittedAt))
        );
    }

    private static Command Create()
    {
        var command = new Command("create", "Start a task of any kind from a YAML or JSON file.");
        var kind = command.Argument<string>(
            "KIND",
            "The kind of task, such as promote, validate or a custom kind that your silos register."
        );
        var file = command.Argument<string>(
            "FILE",
            "The task's input, YAML or JSON; '-' reads standard input."
        );
        var follow = command.Option<bool>(
            "--follow",
            "Watch the task until it ends. Exit with code 1 if the task does not succeed."
        );
        var id = command.Option<string?>(
            "--task-id ID",
            "The ID of the task. If you submit the same ID and file again, the existing task is returned. Default: a new ID."
        );
        var priority = command.Option<int>(
            "--priority",
            "Queue priority, -100 to 100; higher values run sooner."
        );
        var keep = command.Option<int?>(
            "--keep-seconds",
            "How long to keep the task after it ends, in seconds. Default: depends on the kind of task."
        );
        var accelerator = command.Option<string?>(
            "--accelerator",
            "Run the task on a training silo, in a compute slot that has this accelerator. By default, the task uses no compute slot and runs on any silo that has capacity for it."
        );
        accelerator.AcceptOnlyFromAmong("auto", "cpu", "cuda");
        var slots = command.Option(
            "--slots",
            "Number of slots that the task needs at the same time.",
            otherwise: 1
        );
        var again = command.Option<bool>(
            "--again",
            "Run the task even if an identical one has already run."
        );
        command.Examples("oml task create promote promote.yaml --priority 10 --follow");
        return command.Runs(async session =>
        {
            var work = await session.Client.Work.SubmitAsync(
                session.Get(kind),
                await TextFiles.ReadAsync(session, session.Get(file)),
                session.Get(id),
                session.Get(priority),
                session.Get(keep) is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
                session.Get(accelerator),
                session.Get(slots),
                session.Get(again),
                session.Stopping
            );
            if (session.Get(follow))
                return await WorkFollower.FollowAsync(session, work.Id);
            session.Result(work, () => PrintStatus(session, work));
            return ExitCodes.Done;
        });
    }

    private static Command Download()
    {
        var command = new Command("download", "Download a file that a task produced.");
        var id = Id(command);
        var file = command.Argument<string>("FILE", "The name of the task's file.");
        var target = command.Argument<string>("TARGET", "The destination path.");
        command.Examples("oml task download TASK report.json report.json");
        return command.Runs(async session =>
        {
            var path = session.Get(target);
            var bytes = await session.Client.Work.DownloadAsync(
                session.Get(id),
                session.Get(file),
                path,
                session.Stopping
            );
            session.Result(new { target = path, bytes }, $"{path}: {ByteSize.Format(bytes)}");
        });
    }

    private static void PrintStatus(CliSession session, WorkSnapshot work) =>
        session.Line(WorkText.Line(work));

    private static Argument<string> Id(Command command) =>
        command.Argument<string>("TASK", "The task's ID.");
}
