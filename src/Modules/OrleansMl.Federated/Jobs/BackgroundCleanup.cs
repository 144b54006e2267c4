using Microsoft.Extensions.Logging;
using OrleansMl.Federated.Core.Rounds;

namespace OrleansMl.Federated.Jobs;

/// <summary>Runs the cleanup after each round and after the job's end, and tracks whether it is still outstanding.</summary>
internal sealed class BackgroundCleanup(
    string job,
    Func<FederatedJobState> getState,
    Func<FederatedJobState, Task> cleanUp,
    ILogger logger
)
{
    private (int Round, bool Ended) _cleanedUp;
    private Task _cleanupTask = Task.CompletedTask;

    public bool IsComplete => _cleanedUp == CleanupTarget(getState());

    /// <summary>Starts cleaning up after the last round without blocking the next one.</summary>
    public void Begin()
    {
        if (_cleanupTask.IsCompleted && !IsComplete)
            _cleanupTask = TryCleanUpAsync();
    }

    /// <summary>Waits until the last round is stored in the history, so that the next round can replace it in the state.</summary>
    public async Task CompleteAsync()
    {
        await _cleanupTask;
        if (!IsComplete)
            await CleanUpAsync();
    }

    /// <summary>Identifies the cleanup that the state requires. A new job yields the default value and needs none.</summary>
    private static (int Round, bool Ended) CleanupTarget(FederatedJobState state) =>
        (
            state.LastRound?.Round ?? 0,
            state.Spec is not null && RoundTransitions.IsEnded(state.Phase)
        );

    private async Task TryCleanUpAsync()
    {
        try
        {
            await CleanUpAsync();
        }
        catch (Exception error)
        {
            logger.LogTidyFailed(error, job);
        }
    }

    private async Task CleanUpAsync()
    {
        var state = getState();
        await cleanUp(state);
        _cleanedUp = CleanupTarget(state);
    }
}
