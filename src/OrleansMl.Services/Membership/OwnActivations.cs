using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Membership;

/// <summary>Deactivates OrleansMl's grains on a suspended silo, so that other silos can activate them. Thread-safe.</summary>
internal sealed class OwnActivations
{
    private readonly ClusterLinks _links;
    private readonly ConcurrentDictionary<IGrainContext, bool> _active = new(
        ReferenceEqualityComparer.Instance
    );
    private int _abandonedCalls;

    public OwnActivations(ClusterLinks links)
    {
        _links = links;
        links.Updated += (_, _) => DeactivateIfSuspended();
    }

    /// <summary>Whether no activation and no abandoned call is left that could write from outdated state.</summary>
    public bool AreGone => _active.IsEmpty && Volatile.Read(ref _abandonedCalls) == 0;

    /// <summary>Runs a call, which fails as soon as the silo is suspended. Otherwise a long poll would delay the deactivation.</summary>
    public Task InvokeAsync(IGrainContext grain, Func<Task> invoke) =>
        _links.IsSuspendable ? TrackAsync(grain, invoke) : invoke();

    /// <summary>Returns whether a call comes from an activation that this silo has given up.</summary>
    public bool IsAbandoned(IGrainContext? source) =>
        _links.Status.IsSuspended && source?.GetComponent<Marker>() is not null;

    private async Task TrackAsync(IGrainContext grain, Func<Task> invoke)
    {
        if (grain.GetComponent<Marker>() is null)
        {
            grain.SetComponent(new Marker());
            _active[grain] = true;
            _ = grain.Deactivated.ContinueWith(
                _ => _active.TryRemove(grain, out var _),
                TaskScheduler.Default
            );
        }

        Task? running = null;
        try
        {
            await _links.UnlessSuspendedAsync(() => running = invoke());
        }
        catch (UnavailableException) when (_links.Status.IsSuspended)
        {
            Deactivate(grain);
            if (running is { IsCompleted: false })
            {
                Interlocked.Increment(ref _abandonedCalls);
                _ = running.ContinueWith(
                    _ => Interlocked.Decrement(ref _abandonedCalls),
                    TaskScheduler.Default
                );
            }
            throw;
        }
    }

    private void DeactivateIfSuspended()
    {
        if (!_links.Status.IsSuspended)
            return;

        foreach (var grain in _active.Keys)
            Deactivate(grain);
    }

    private void Deactivate(IGrainContext grain)
    {
        // Pending calls may receive the deactivation reason as their error, so make it retryable.
        var error = new UnavailableException($"{_links.Status.CutOff} Retry the request.")
        {
            IsOutage = true,
        };
        grain.Deactivate(
            new DeactivationReason(DeactivationReasonCode.ApplicationError, error, error.Message),
            CancellationToken.None
        );
    }

    // Orleans also looks for a component among the services, so this class itself would be found on every grain.
    private sealed class Marker;
}
