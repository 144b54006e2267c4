using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

/// <summary>Runs attempts on this silo's slots. A runner is registered under a grain type; <see cref="WorkRunner"/> is the default.</summary>
internal interface IAttemptRunner
{
    /// <summary>Starts the task's next attempt and returns its number, or 0 if the task no longer needs to run.</summary>
    Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    );

    /// <summary>Stops the task's attempt if it is running on this silo, and waits for its end.</summary>
    Task StopAsync(WorkKey work);
}
