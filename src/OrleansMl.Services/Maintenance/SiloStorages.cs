using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Maintenance;

/// <summary>Calls the <see cref="ISiloStorageGrain"/> of every silo. It fails rather than miss a silo, which may be writing files.</summary>
internal sealed class SiloStorages(
    IGrainFactory grains,
    ISiloStatusOracle membership,
    ISiloMetadataCache metadata
)
{
    /// <summary>Returns the candidates that running work on any silo may still reference.</summary>
    public async Task<IReadOnlySet<ArtifactId>> FindPendingAsync(
        ArtifactId[] candidates,
        Guid? collection,
        CancellationToken cancellationToken
    )
    {
        var pending = await CallAllAsync(silo =>
            silo.FindPendingAsync(candidates, collection, cancellationToken)
        );
        return pending.SelectMany(files => files).ToHashSet();
    }

    public Task<T[]> CallAllAsync<T>(Func<ISiloStorageGrain, Task<T>> call)
    {
        HashSet<string> names = [];
        foreach (var (silo, status) in membership.GetApproximateSiloStatuses(onlyActive: false))
        {
            if (status is not (SiloStatus.Active or SiloStatus.ShuttingDown or SiloStatus.Stopping))
                continue;
            if (
                status is not SiloStatus.Active
                || metadata.NameOf(silo) is not { } name
                || !names.Add(name)
            )
                throw new UnavailableException(
                    $"Storage maintenance needs every silo, but {silo} is starting, is stopping or has the name of another silo. Try again later."
                );
        }

        return Task.WhenAll(names.Select(name => CallAsync(name, call)));
    }

    public async Task<T> CallAsync<T>(string silo, Func<ISiloStorageGrain, Task<T>> call)
    {
        try
        {
            return await call(grains.GetGrain<ISiloStorageGrain>(silo));
        }
        catch (Exception error) when (error is OrleansException or TimeoutException)
        {
            throw new UnavailableException(
                $"Storage maintenance needs every silo, but '{silo}' did not respond. Try again later.",
                error
            );
        }
    }
}
