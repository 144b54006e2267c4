using OrleansMl.Core.Work;

namespace OrleansMl.Grains.Work;

/// <summary>Runs attempts on one silo's slots. Keyed by the silo's name and always placed on that silo.</summary>
[Alias("oml.ISiloWorkGrain")]
internal interface ISiloWorkGrain : IGrainWithStringKey
{
    /// <summary>Starts the task's next attempt and returns its number, or 0 if the task no longer needs to run.</summary>
    /// <exception cref="Contracts.ConflictException">A slot is in use by another task.</exception>
    [Alias("Start")]
    Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    );

    /// <summary>Validates a document for a silo that lacks its task type.</summary>
    [Alias("Check")]
    Task CheckAsync(string kind, string document, CancellationToken cancellationToken);

    /// <summary>Stops the task's attempt if it is running on this silo.</summary>
    [Alias("Stop")]
    Task StopAsync(WorkKey work, CancellationToken cancellationToken);
}
