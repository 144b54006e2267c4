using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking.Mirroring;

namespace OrleansMl.Services.Tracking.Mirroring;

/// <summary>Keeps the tracked copies of training runs and searches up to date. It runs in the background, so training never waits for it.</summary>
public sealed partial class RunMirror(
    IMirrorQueue queue,
    RunCopier copier,
    IProjects projects,
    TimeProvider time,
    ILogger<RunMirror> logger
) : BackgroundService
{
    private const int ChangesPerPass = 100;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxReaderWait = TimeSpan.FromSeconds(5);

    // Also the delay before a failed copy, or one that a crashed silo claimed, is tried again.
    private static readonly TimeSpan ClaimDuration = TimeSpan.FromSeconds(30);

    private readonly Channel<bool> _wakeUp = Channel.CreateBounded<bool>(1);
    private TaskCompletionSource _nextPass = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    /// <summary>Waits briefly until the changes made so far are copied, so that a list shows a run that has just ended as finished.</summary>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var pass = Volatile.Read(ref _nextPass).Task;
        _wakeUp.Writer.TryWrite(true);

        // After the timeout, the reader gets the copies as they are.
        await pass.WaitAsync(MaxReaderWait, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await using var timer = time.CreateTimer(
            _ => _wakeUp.Writer.TryWrite(true),
            null,
            Period,
            Period
        );
        await foreach (var _ in _wakeUp.Reader.ReadAllAsync(stoppingToken))
        {
            var pass = Interlocked.Exchange(
                ref _nextPass,
                new(TaskCreationOptions.RunContinuationsAsynchronously)
            );
            try
            {
                await CopyChangesAsync(stoppingToken);
            }
            catch (Exception error) when (!stoppingToken.IsCancellationRequested)
            {
                LogQueueFailed(error);
            }

            pass.SetResult();
        }
    }

    private async Task CopyChangesAsync(CancellationToken cancellationToken)
    {
        // With an outdated list of projects, a new project's run would be copied to the default project.
        if (!projects.IsCurrent)
            return;

        var changes = await queue.ListAsync(ChangesPerPass, cancellationToken);
        foreach (var change in changes)
        {
            if (
                await queue.ClaimAsync(change, ClaimDuration, cancellationToken)
                && await TryCopyAsync(change, cancellationToken)
            )
                await queue.CompleteAsync(change, cancellationToken);
        }

        if (changes.Count == ChangesPerPass)
            _wakeUp.Writer.TryWrite(true);
    }

    private async Task<bool> TryCopyAsync(MirrorChange change, CancellationToken cancellationToken)
    {
        try
        {
            return await copier.CopyAsync(change, cancellationToken);
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogCopyFailed(error, change.Key, ClaimDuration);
            return false;
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Run {Run} could not be copied to its experiment; trying again in {Delay}."
    )]
    private partial void LogCopyFailed(Exception error, string run, TimeSpan delay);

    [LoggerMessage(
        LogLevel.Information,
        "The queue of runs to copy to experiments is unavailable; trying again shortly."
    )]
    private partial void LogQueueFailed(Exception error);
}
