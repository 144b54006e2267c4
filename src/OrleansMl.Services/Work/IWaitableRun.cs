using Orleans.Concurrency;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Services.Work;

/// <summary>The long poll that every task has, for training runs, whose released interface lacks it.</summary>
[Alias("oml.IWaitableRun")]
internal interface IWaitableRun : IGrainWithStringKey
{
    /// <summary>Waits until the run's sequence number differs from the one seen, or for about 15 seconds; null if the run does not exist.</summary>
    [AlwaysInterleave]
    [Alias("WaitForChange")]
    Task<TrainingEvent?> WaitForChangeAsync(long seen, CancellationToken cancellationToken);
}
