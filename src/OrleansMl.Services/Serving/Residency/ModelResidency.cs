using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Residency;

/// <summary>Persists an operator's load or unload command, then broadcasts it to every serving silo.</summary>
internal sealed class ModelResidency(
    IGrainFactory grains,
    ServingSilos silos,
    RoutePush push,
    IStoredStates states
) : IModelResidency
{
    public async Task<IReadOnlyList<ModelResidence>> LoadAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        await RequireAsync(version, cancellationToken);
        await Grain(version).SetAsync(version.Version, true, cancellationToken);
        return await EachAsync($"load {version}", service =>
            service.LoadAsync(version, cancellationToken)
        );
    }

    public async Task UnloadAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        await RequireAsync(version, cancellationToken);
        await Grain(version).SetAsync(version.Version, false, cancellationToken);
        // Also evict cached responses, including on gateway-only silos.
        await push.SendUnloadedAsync(version);
        if (silos.Up().Count > 0)
            await EachAsync($"unload {version}", async service =>
            {
                await service.UnloadAsync(version, cancellationToken);
                return true;
            });
    }

    // Calling the grains instead would activate one for every model.
    public async Task<IReadOnlySet<ModelVersionId>> ListUnloadedAsync(
        CancellationToken cancellationToken
    ) =>
        (await states.ListAsync<StoredResidency>("model-residency", cancellationToken))
            .SelectMany(model =>
                model.State.Unloaded.Select(version => new ModelVersionId(model.Key, version))
            )
            .ToHashSet();

    public async Task<IReadOnlyList<ModelResidence>> IndexAsync(
        CancellationToken cancellationToken
    ) =>
        [
            .. (
                await CollectResponsesAsync(silos, service => service.IndexAsync(cancellationToken))
            )
                .SelectMany(index => index)
                .OrderBy(there => there.Version.Name, StringComparer.Ordinal)
                .ThenBy(there => there.Version.Version)
                .ThenBy(there => there.Silo, StringComparer.Ordinal),
        ];

    /// <summary>Collects responses from the serving silos, skipping those that fail in the meantime.</summary>
    public static async Task<IReadOnlyList<T>> CollectResponsesAsync<T>(
        ServingSilos silos,
        Func<IServingSiloService, Task<T>> call
    )
    {
        var responses = new List<T>();
        foreach (var pending in silos.Up().Select(silo => call(silos.At(silo))).ToList())
        {
            try
            {
                responses.Add(await pending);
            }
            catch (Exception error) when (error is OrleansException or TimeoutException)
            {
                continue;
            }
        }
        return responses;
    }

    private async Task<IReadOnlyList<T>> EachAsync<T>(
        string what,
        Func<IServingSiloService, Task<T>> call
    )
    {
        var up = silos.Up();
        if (up.Count == 0)
            throw new UnavailableException($"Cannot {what}: no serving silo is available.");
        var pending = up.Select(silo => (silo.Name, Answer: call(silos.At(silo)))).ToList();
        var responses = new List<T>();
        List<string> failed = [];
        foreach (var (name, answer) in pending)
        {
            try
            {
                responses.Add(await answer);
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                failed.Add($"silo {name}: {error.Message}");
            }
        }
        return failed.Count == 0
            ? responses
            : throw new UnavailableException(
                $"Could not {what} on {failed.Count} of {up.Count} silos: {string.Join(" ", failed)} Try again."
            );
    }

    private async Task RequireAsync(ModelVersionId version, CancellationToken cancellationToken)
    {
        _ = await grains
            .GetGrain<IModelGrain>(version.Name)
            .GetVersionAsync(version.Version, cancellationToken)
            ?? throw new NotFoundException($"Model version {version} was not found.");
    }

    private IModelResidencyGrain Grain(ModelVersionId version) =>
        grains.GetGrain<IModelResidencyGrain>(version.Name);

    private sealed record StoredResidency(IReadOnlyList<int> Unloaded);
}
