using OrleansMl.Code.Groups;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Code;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Code;
using OrleansMl.Core.Work;

namespace OrleansMl.Code.Running;

/// <summary>Reads the output of a script or notebook on any silo: from the silo that runs it, or else from the task's files.</summary>
public sealed class TaskLogs(IGrainFactory grains, ILocalArtifacts artifacts, TimeProvider time)
{
    private static readonly TimeSpan QuickReadTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns the output after a position, moving on to the next attempt at the end of one.</summary>
    /// <param name="id">The task.</param>
    /// <param name="attempt">The attempt, from 1.</param>
    /// <param name="offset">The position in its output, in bytes.</param>
    /// <param name="wait">Whether to wait, for up to about 15 seconds, until there is new output or the task changes.</param>
    /// <exception cref="NotFoundException">The task does not exist.</exception>
    public async Task<TaskLogPage> ReadAsync(
        string id,
        int attempt,
        int offset,
        bool wait,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IWorkGrain>(id);
        var task = await grain.GetAsync(cancellationToken) ?? throw NotFound(id);
        var page = await ReadStoredAsync(task, attempt, offset, cancellationToken);
        if (page.Text.Length > 0 || page.Ended)
            return page;
        if (!wait)
            return await ReadLiveAsync(task, page, wait: false, cancellationToken) ?? page;

        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var change = grain.WaitAsync(task.Revision, done.Token);
        var live = ReadLiveAsync(task, page, wait: true, done.Token);
        try
        {
            if (await Task.WhenAny(change, live) == live && await live is { } news)
                return news;
            return await ReadStoredAsync(
                await change ?? throw NotFound(id),
                page.Attempt,
                page.Offset,
                cancellationToken
            );
        }
        finally
        {
            await done.CancelAsync();
            change.Ignore();
        }
    }

    /// <summary>Returns the end of the latest attempt's output, at most <paramref name="maxCharacters"/> long.</summary>
    public async Task<string> ReadTailAsync(
        WorkSnapshot task,
        int maxCharacters,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(task);
        var stored = task.Files.FirstOrDefault(file =>
            file.Name == CodeFiles.LogOf(task.Attempt)
        )?.Bytes
            ?? 0;
        var text = "";
        var offset = (int)Math.Max(0, stored - maxCharacters);
        while (true)
        {
            var page = await ReadStoredAsync(
                task,
                Math.Max(1, task.Attempt),
                offset,
                cancellationToken
            );
            if (page.Text.Length == 0)
                page = await ReadLiveAsync(task, page, wait: false, cancellationToken) ?? page;

            text += page.Text;
            text = text[Math.Max(0, text.Length - maxCharacters)..];
            if (page.Text.Length == 0)
                return text;
            offset = page.Offset;
        }
    }

    private async Task<TaskLogPage> ReadStoredAsync(
        WorkSnapshot task,
        int attempt,
        int offset,
        CancellationToken cancellationToken
    )
    {
        var hasEnded = WorkStateMachine.HasEnded(task.Phase);
        for (; ; attempt++, offset = 0)
        {
            var file = task.Files.FirstOrDefault(file => file.Name == CodeFiles.LogOf(attempt));
            var (text, bytes) =
                file?.Bytes > offset
                    ? await ReadFileAsync(file, offset, cancellationToken)
                    : ("", 0);
            if (bytes == 0 && attempt < task.Attempt)
                continue;

            return new TaskLogPage
            {
                Attempt = attempt,
                Offset = offset + bytes,
                Text = text,
                Ended = hasEnded && attempt >= task.Attempt && offset + bytes >= (file?.Bytes ?? 0),
            };
        }
    }

    private async Task<(string Text, int Bytes)> ReadFileAsync(
        WorkFile file,
        int offset,
        CancellationToken cancellationToken
    )
    {
        try
        {
            using var lease = await artifacts.AcquireAsync(file.Artifact, cancellationToken);
            using var handle = File.OpenHandle(lease.Path);

            // One more byte shows whether the page ends inside a character.
            var buffer = new byte[Math.Min(CodeLog.PageBytes + 1, file.Bytes - offset)];
            var length = await RandomAccess.ReadAsync(handle, buffer, offset, cancellationToken);
            return CodeLog.DecodePage(buffer.AsSpan(0, length));
        }
        catch (ArtifactNotFoundException)
        {
            return (
                $"[oml] {file.Name} is on a silo that is not running.\n",
                (int)file.Bytes - offset
            );
        }
    }

    /// <summary>Returns null if the attempt is not running or its silo does not respond; the task will then change.</summary>
    private async Task<TaskLogPage?> ReadLiveAsync(
        WorkSnapshot task,
        TaskLogPage position,
        bool wait,
        CancellationToken cancellationToken
    )
    {
        if (task.Phase is not WorkPhase.Running || task.Attempt != position.Attempt)
            return null;

        try
        {
            var read = grains
                .GetGrain<ISiloCodeGrain>(Accelerators.SiloOf(task.Attempts[^1].Slot))
                .ReadLogAsync(task.Id, position.Attempt, position.Offset, wait, cancellationToken);
            return
                await (wait ? read : read.WaitAsync(QuickReadTimeout, time, cancellationToken))
                    is { } update
                ? position with
                {
                    Text = update.Text,
                    Offset = update.Offset,
                }
                : null;
        }
        catch (Exception)
        {
            return null;
        }
    }

    private static NotFoundException NotFound(string id) => new($"Task '{id}' was not found.");
}
