using Orleans.Concurrency;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>One silo's route cache, keyed by silo name.</summary>
[Alias("oml.ISiloRoutesGrain")]
internal interface ISiloRoutesGrain : IGrainWithStringKey
{
    /// <summary>Notifies the silo that a model's aliases, policy or traffic changed. It refreshes them asynchronously.</summary>
    [Alias("Changed")]
    Task ChangedAsync(string model, CancellationToken cancellationToken);

    /// <summary>Returns once the silo routes a model's requests by its current aliases and policy.</summary>
    [AlwaysInterleave]
    [Alias("Refresh")]
    Task RefreshAsync(string model, CancellationToken cancellationToken);

    /// <summary>Notifies the silo that an operator unloaded a version, so that it evicts the cached responses.</summary>
    [Alias("Unloaded")]
    Task UnloadedAsync(ModelVersionId version, CancellationToken cancellationToken);
}
