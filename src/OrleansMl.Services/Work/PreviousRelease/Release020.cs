using OrleansMl.Contracts;
using OrleansMl.Contracts.Search;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.PreviousRelease;

/// <summary>
/// Supports silos of release 0.2.0, whose training runs have a lifecycle of their own, during a rolling upgrade. Delete this folder
/// once 0.2.0 is no longer the previous release.
/// </summary>
internal static class Release020
{
    // A draining silo closes every watch immediately.
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromSeconds(1);

    /// <summary>Returns whether a silo of release 0.2.0 may be in the cluster or rejoin it.</summary>
    public static async Task<bool> MayRunAsync(
        IClusterUpgrade upgrade,
        CancellationToken cancellationToken
    ) => !await upgrade.KnowsAsync(IClusterUpgrade.Since020, cancellationToken);

    /// <summary>Returns the limit for a task that was enqueued without one: a run of release 0.2.0 expects the pool to supply it.</summary>
    public static int? GetImpliedQueueLimit(WorkKey work, int runLimit) =>
        work.Type == WorkKey.RunType ? runLimit : null;

    /// <summary>Reopens failed trials that a draining silo of release 0.2.0 had cancelled while the search's next attempt waited for them.</summary>
    public static SearchState RetryCancelledTrials(SearchState state) =>
        state with
        {
            Trials =
            [
                .. state.Trials.Select(trial =>
                    trial.Error == "it was cancelled" ? trial with { Error = null } : trial
                ),
            ],
        };

    /// <summary>Replaces <see cref="IWaitableRun"/>: returns the last event before the run ended or moved, or null if it does not exist.</summary>
    public static async Task<TrainingEvent?> WatchAsync(
        ITrainingRunGrain run,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        TrainingEvent? last = null;
        try
        {
            await foreach (var next in run.WatchAsync(cancellationToken))
                last = next;
        }
        catch (NotFoundException)
        {
            return null;
        }
        catch (Exception) when (last is not null)
        {
            await Task.Delay(ReconnectDelay, time, cancellationToken);
        }
        return last;
    }
}
