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
            return session.Live
                ? await session
                    .Console.Status()
                    .StartAsync(
                        "search",
                        status => WatchAsync(line => status.Status(Markup.Escape(line)))
                    )
                : await WatchAsync(session.Json ? _ => { } : session.Line);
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

        async Task<WorkSnapshot> WatchAsync(Action<string> report)
        {
            WorkSnapshot? newest = null;
            var reported = "";
            await foreach (var work in session.Client.Work.WatchAsync(id, session.Stopping))
            {
                newest = work;
                var line = SearchText.Line(work);
                if (line != reported)
                    report(reported = line);
            }
            return newest!;
        }
    }
}
