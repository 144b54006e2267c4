using System.CommandLine;
using OrleansMl.Cli.Code;
using OrleansMl.Cli.Deletion;
using OrleansMl.Cli.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;
using OrleansMl.Core.Code.Search;
using OrleansMl.Core.Search;

namespace OrleansMl.Cli.Search;

internal static class SearchCommand
{
    private const string Kind = "search";

    private static readonly SingleResourceCommands One = new(
        "oml search",
        command => command.Argument<string>("SEARCH", "The search's id."),
        "SEARCH"
    );

    public static Command Build() =>
        new Command("search", "Run a hyperparameter search and train the best configuration.")
        {
            List(),
            Create(),
            One.Shows(
                "show",
                "Show a search's results so far.",
                (session, id) => session.Client.Work.GetAsync(id, session.Stopping),
                SearchText.Show
            ),
            One.Runs(
                "watch",
                "Watch a search until it ends. Exit with code 1 if the search does not succeed.",
                async (session, id) => Report(session, await SearchFollower.WatchAsync(session, id))
            ),
            One.Shows(
                "cancel",
                "Stop a search; it can be resumed later.",
                async (session, id) =>
                {
                    var work = await session.Client.Work.CancelAsync(id, session.Stopping);
                    await foreach (var next in session.Client.Work.WatchAsync(id, session.Stopping))
                        work = next;
                    return work;
                },
                (session, work) =>
                    session.Line(
                        $"{work.Id} has stopped; resume it with: oml search resume {work.Id}"
                    )
            ),
            One.Runs("resume", "Resume a stopped search and watch it.", async (session, id) =>
            {
                await session.Client.Work.ResumeAsync(id, session.Stopping);
                return await WatchAsync(session, id);
            }),
            Best(),
            RemoveCommand.For(
                DeletionKinds.Task,
                "Move a search to the trash, with its trials. Its model version is kept.",
                "oml search delete SEARCH"
            ),
        }.Examples("oml search list", "oml search create search.yaml", "oml search show SEARCH");

    private static Command List()
    {
        var command = new Command("list", "List searches, newest first.");
        command.Examples("oml search list");
        return command.Lists(
            session =>
                session
                    .Client.Work.ListAsync(cancellationToken: session.Stopping)
                    .Where(work => work.Kind is Kind or CodeSearchState.Kind),
            ("search", w => w.Id),
            ("phase", w => WorkText.Phase(w.Phase)),
            ("progress", w => WorkText.Progress(w.Progress)),
            ("by", w => w.SubmittedBy),
            ("submitted", w => TextFormat.Time(w.SubmittedAt))
        );
    }

    private static Command Create()
    {
        var command = new Command(
            "create",
            "Start a search from a definition file and watch its progress."
        );
        var file = command.Argument<string>(
            "FILE",
            "The search definition, YAML; '-' reads standard input."
        );
        var id = command.Option<string?>(
            "--search-id ID",
            "The ID of the search. If you submit the same ID and file again, the existing search is returned. Default: a new ID."
        );
        var detach = command.Option<bool>("--detach", "Don't wait for completion.");
        command.Examples("oml search create examples/tables/search.yaml");
        return command.Runs(async session =>
        {
            var document = await CodePinning.ReadAsync(session, session.Client, session.Get(file));
            var work = await session.Client.Work.SubmitAsync(
                CodePaths.Find(document).RunsCode ? CodeSearchState.Kind : Kind,
                document,
                session.Get(id),
                again: true,
                cancellationToken: session.Stopping
            );
            if (!session.Get(detach))
                return await WatchAsync(session, work.Id);
            session.Result(work, work.Id);
            return ExitCodes.Done;
        });
    }

    private static Command Best()
    {
        var command = new Command(
            "best",
            "Output the best configuration or parameters that a search found."
        );
        var id = default(Argument<string>);
        id = command.Argument<string>("SEARCH", "The search's id.");
        command.Examples("oml search best SEARCH > best.yaml");
        return command.Runs(async session =>
        {
            var work = await session.Client.Work.GetAsync(session.Get(id), session.Stopping);
            var found = CodeLeaderboard.Read(work) is { } code
                ? code.Parameters?.ToJsonString()
                : Leaderboard.Of(work)?.State.Configuration;
            if (string.IsNullOrEmpty(found))
                throw new ConflictException(
                    $"search {work.Id} has not chosen a configuration yet. Check its progress with: oml search show {work.Id}"
                );
            session.Result(new { configuration = found }, found.TrimEnd());
        });
    }

    private static async Task<int> WatchAsync(CliSession session, string id) =>
        Report(session, await SearchFollower.FollowAsync(session, id));

    private static int Report(CliSession session, WorkSnapshot ended)
    {
        session.Result(ended, () => SearchText.Show(session, ended));
        return ended.Phase is WorkPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
    }
}
