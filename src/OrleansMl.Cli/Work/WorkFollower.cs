using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;
using Spectre.Console;

namespace OrleansMl.Cli.Work;

/// <summary>Follows a task until it ends. Updates one line on a terminal; elsewhere prints a line periodically and on each phase or attempt change and for the first progress.</summary>
internal static class WorkFollower
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <returns>0 if the task succeeded; otherwise 1.</returns>
    public static async Task<int> FollowAsync(CliSession session, string id)
    {
        var last = await ShowProgressAsync(session, id, session.Line);
        session.Result(last, () => WorkText.Show(session, last));
        return last.Phase is WorkPhase.Succeeded ? ExitCodes.Done : ExitCodes.Failed;
    }

    /// <summary>Returns the task's final state without printing it.</summary>
    /// <param name="session">The session.</param>
    /// <param name="id">The task.</param>
    /// <param name="print">Prints a line of progress outside a terminal.</param>
    public static async Task<WorkSnapshot> ShowProgressAsync(
        CliSession session,
        string id,
        Action<string> print
    )
    {
        return session.Live
            ? await session
                .Console.Status()
                .StartAsync($"task {Markup.Escape(id)}", status =>
                    WatchAsync(work => status.Status(Markup.Escape(WorkText.Line(work))))
                )
            : await WatchAsync(Lines(session, print));

        async Task<WorkSnapshot> WatchAsync(Action<WorkSnapshot> report)
        {
            WorkSnapshot? newest = null;
            await foreach (var work in session.Client.Work.WatchAsync(id, session.Stopping))
            {
                newest = work;
                report(work);
            }
            return newest!;
        }
    }

    private static Action<WorkSnapshot> Lines(CliSession session, Action<string> print)
    {
        var time = session.Environment.TimeProvider;
        (WorkPhase Phase, int Attempt, bool HasProgress)? reported = null;
        var toldAt = 0L;
        return work =>
        {
            var state = (work.Phase, work.Attempt, work.Progress is not null);
            // The summary that follows begins with the same line.
            if (WorkStateMachine.HasEnded(work.Phase))
                return;
            if (session.Json || (state == reported && time.GetElapsedTime(toldAt) < Pause))
                return;
            reported = state;
            toldAt = time.GetTimestamp();
            print(WorkText.Line(work));
        };
    }
}
