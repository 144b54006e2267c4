using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using Spectre.Console;

namespace OrleansMl.Cli;

/// <summary>Displays a stream of changes as a progress bar on a terminal, lines elsewhere, or JSON on request.</summary>
internal static class Follower
{
    /// <summary>Shows a spinner on a terminal during a long request that reports no progress.</summary>
    public static Task<T> SpinAsync<T>(this CliSession session, string activity, Task<T> request) =>
        session.Live ? session.Console.Status().StartAsync(activity, _ => request) : request;

    /// <param name="changes">The stream of changes, which ends when the followed operation does.</param>
    /// <param name="asJson">Whether --json prints every change.</param>
    /// <param name="report">Prints a change as plain lines.</param>
    /// <param name="draw">Shows a change on the progress bar.</param>
    /// <returns>The last change, or null if there was none.</returns>
    public static async Task<T?> FollowAsync<T>(
        this CliSession session,
        IAsyncEnumerable<T> changes,
        bool asJson,
        Func<T, Task> report,
        Action<ProgressTask, T> draw
    )
        where T : class
    {
        if (!session.Live)
            return await LastAsync(change =>
            {
                if (!session.Json)
                    return report(change);
                if (asJson)
                    session.Line(JsonSerializer.Serialize(change, ResponseJson.Options));
                return Task.CompletedTask;
            });
        return await session
            .Console.Progress()
            .Columns(
                new TaskDescriptionColumn { Alignment = Justify.Left },
                new ProgressBarColumn(),
                new PercentageColumn(),
                new ElapsedTimeColumn(),
                new RemainingTimeColumn()
            )
            .StartAsync(async context =>
            {
                var task = context.AddTask("waiting", maxValue: 1);
                var last = await LastAsync(change =>
                {
                    draw(task, change);
                    return Task.CompletedTask;
                });
                task.Value = task.MaxValue;
                return last;
            });

        async Task<T?> LastAsync(Func<T, Task> see)
        {
            T? last = null;
            await foreach (var change in changes)
            {
                last = change;
                await see(change);
            }
            return last;
        }
    }
}
