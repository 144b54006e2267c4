using OrleansMl.Contracts.Work;
using Spectre.Console;

namespace OrleansMl.Cli.Search;

internal static class SearchFollower
{
    /// <summary>Follows a search and returns its final state. An interrupt stops the search, which keeps its results and can be resumed.</summary>
    public static async Task<WorkSnapshot> FollowAsync(CliSession session, string id)
    {
        try
        {
            return await WatchAsync(session, id);
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            using var timeout = new CancellationTokenSource(
                TimeSpan.FromSeconds(10),
                session.Environment.TimeProvider
            );
            await session.Client.Work.CancelAsync(id, timeout.Token);
            session.Note($"Stopped. Resume the search with: oml search resume {id}");
            throw;
        }
    }

    /// <summary>Shows a search's progress and returns its final state. An interrupt leaves the search running.</summary>
    public static async Task<WorkSnapshot> WatchAsync(CliSession session, string id)
    {
        return session.Live
            ? await session
                .Console.Status()
                .StartAsync("search", status =>
                    ReportAsync(line => status.Status(Markup.Escape(line)))
                )
            : await ReportAsync(session.Json ? _ => { } : session.Line);

        async Task<WorkSnapshot> ReportAsync(Action<string> report)
        {
            WorkSnapshot? newest = null;
            var reported = "";
            await foreach (var work in session.Client.Work.WatchAsync(id, session.Stopping))
            {
                newest = work;
                var line = SearchText.Line(work);
                if (line != reported)
                {
                    reported = line;
                    report(line);
                }
            }
            return newest!;
        }
    }
}
