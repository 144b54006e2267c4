using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Code;
using OrleansMl.Core.Operations;

namespace OrleansMl.Cli.Code;

/// <summary>Follows a script or notebook. Its output goes to standard output, and all other messages to standard error.</summary>
internal static class CodeFollower
{
    private static readonly TimeSpan NoticeDelay = TimeSpan.FromSeconds(2);

    /// <summary>Streams a task's output, and returns the task once it has ended.</summary>
    public static async Task<WorkSnapshot> FollowAsync(CliSession session, string id)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(session.Stopping);
        var watching = WatchAsync(session, id, stop.Token);
        try
        {
            await CopyAsync(session, session.Client.Code.FollowLogsAsync(id, stop.Token));
            return await watching;
        }
        catch (OperationCanceledException) when (session.Stopping.IsCancellationRequested)
        {
            session.Note(
                $"Task {id} continues. Follow it with 'oml task logs {id} --follow', or stop it with 'oml task cancel {id}'."
            );
            throw;
        }
        finally
        {
            await stop.CancelAsync();
        }
    }

    /// <summary>Writes a task's output. With --json it goes to standard error, because standard output holds the result.</summary>
    public static async Task CopyAsync(CliSession session, IAsyncEnumerable<TaskLogPage> pages)
    {
        var target = session.Json ? session.Environment.Error : session.Environment.Out;
        await foreach (var page in pages)
        {
            await target.WriteAsync(page.Text, CancellationToken.None);
            await target.FlushAsync(session.Stopping);
        }
    }

    /// <summary>Reports how a task ended, and returns the exit code of its code, or 1 if it failed without one.</summary>
    public static int Report(CliSession session, WorkSnapshot task)
    {
        var outputs = task.Files.Count(file =>
            file.Name.StartsWith(CodeFiles.Outputs, StringComparison.Ordinal)
        );
        var summary = task.Phase switch
        {
            WorkPhase.Succeeded when outputs > 0 =>
                $"Task {task.Id} succeeded with {outputs} output file{(outputs == 1 ? "" : "s")}.",
            WorkPhase.Succeeded => $"Task {task.Id} succeeded.",
            WorkPhase.Cancelled => $"Task {task.Id} was cancelled.",
            _ => $"Task {task.Id} failed: {task.Error}",
        };
        session.Result(task, () => session.Note(summary));

        if (task.Phase is WorkPhase.Succeeded)
            return ExitCodes.Done;
        var result = task is { ErrorCode: "code_failed", Checkpoint: { } json }
            ? JsonSerializer.Deserialize<CodeResult>(json, ResponseJson.Options)
            : null;
        return result?.ExitCode is > 0 and var code ? code : ExitCodes.Failed;
    }

    /// <summary>Downloads a task's outputs into a folder.</summary>
    public static async Task DownloadOutputsAsync(
        CliSession session,
        WorkSnapshot task,
        string folder
    )
    {
        foreach (
            var file in task.Files.Where(file =>
                file.Name.StartsWith(CodeFiles.Outputs, StringComparison.Ordinal)
            )
        )
        {
            var root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
            var path = Path.GetFullPath(Path.Combine(root, file.Name[CodeFiles.Outputs.Length..]));
            if (Path.GetRelativePath(root, path).Split(Path.DirectorySeparatorChar)[0] == "..")
                throw new InvalidInputException(
                    $"The task's file '{file.Name}' would be written outside '{folder}'."
                );

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await session.Client.Work.DownloadAsync(task.Id, file.Name, path, session.Stopping);
        }
    }

    private static async Task<WorkSnapshot> WatchAsync(
        CliSession session,
        string id,
        CancellationToken stop
    )
    {
        await using var states = session.Client.Work.WatchAsync(id, stop).GetAsyncEnumerator(stop);
        await states.MoveNextAsync();
        while (true)
        {
            var task = states.Current;
            var next = states.MoveNextAsync().AsTask();

            // Every task is queued for a moment, which is not worth a message.
            if (
                !session.Json
                && DescribeWait(task) is { } reason
                // The enumerator ends this wait on cancellation. It cannot be disposed while it is moving.
                && !await TimedWait.ForAsync(
                    next,
                    NoticeDelay,
                    session.Environment.TimeProvider,
                    CancellationToken.None
                )
                && !stop.IsCancellationRequested
            )
                session.Note($"Task {id} is waiting. {reason}");
            if (!await next)
                return task;
        }
    }

    private static string? DescribeWait(WorkSnapshot task) =>
        task.WaitingReason ?? (task.QueuePosition is null ? null : "All suitable slots are busy.");
}
