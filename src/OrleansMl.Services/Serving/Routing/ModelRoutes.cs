using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>
/// Caches immutable route snapshots, so that the hot path makes no grain call. A fresh snapshot is used directly, and a slightly stale one
/// while it refreshes in the background. With an older one, the request waits briefly for the refresh and falls back to it if the model's grain
/// is unreachable. Thread-safe.
/// </summary>
public sealed partial class ModelRoutes(
    IModelSource source,
    IOptions<RoutingOptions> options,
    TimeProvider time,
    ILogger<ModelRoutes> logger,
    Lazy<IVersionPredictor>? predictor = null
) : IDatabaseCache
{
    // A call to a silo that has stopped responding can stay unanswered long after its grains have moved.
    private static readonly TimeSpan OverdueAfter = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<string, ModelRoute> _routes = new();
    private readonly TimeSpan _refresh = TimeSpan.FromSeconds(options.Value.RefreshSeconds);
    private readonly TimeSpan _stale = TimeSpan.FromSeconds(options.Value.StaleSeconds);
    private readonly TimeSpan _warm = TimeSpan.FromSeconds(options.Value.WarmSeconds);
    private readonly TimeSpan _wait = TimeSpan.FromMilliseconds(options.Value.WaitMilliseconds);

    /// <summary>Gets a model with its aliases and serving policy.</summary>
    /// <exception cref="InvalidInputException">The model name is invalid.</exception>
    /// <exception cref="NotFoundException">No such model.</exception>
    public ValueTask<RouteSnapshot> GetAsync(string model, CancellationToken cancellationToken)
    {
        if (_routes.TryGetValue(model, out var route) && route.Current is { } current)
        {
            var age = time.GetElapsedTime(current.FetchedAt);
            if (age <= _refresh || route.IsWarming)
                return new(current);
            if (age <= 2 * _refresh)
            {
                // The refresh logs its own failures, and the next request retries it.
                _ = RefreshAsync(model, route);
                return new(current);
            }
        }
        return ResourceName.IsValid(model)
            ? new(FetchAsync(model, cancellationToken))
            : throw new InvalidInputException($"'{model}' is not a valid model name.");
    }

    /// <summary>Returns a snapshot that knows a version by its number, if the registry has it. The cached one lags while a new version is warmed up.</summary>
    public async ValueTask<RouteSnapshot> IncludeAsync(
        RouteSnapshot snapshot,
        int version,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return
            await source.FindAsync(snapshot.Model.Name, cancellationToken) is { } model
            && model.LatestVersion >= version
            ? snapshot with
            {
                Model = model,
            }
            : snapshot;
    }

    /// <summary>Evicts a model after a change made through this silo, so that the caller sees it immediately.</summary>
    public void Invalidate(string model) => _routes.TryRemove(model, out _);

    /// <summary>Refreshes a changed model in the background if it is cached. The old snapshot is used until then.</summary>
    public void Changed(string model) => _ = CatchUpAsync(model);

    /// <summary>Refreshes a changed model if it is cached, and returns once the new snapshot is used.</summary>
    internal Task CatchUpAsync(string model) =>
        _routes.TryGetValue(model, out var route)
            ? Task.Run(() => ForceRefreshAsync(model, route))
            : Task.CompletedTask;

    /// <inheritdoc/>
    public void DropCached() => _routes.Clear();

    private async Task<RouteSnapshot> FetchAsync(string model, CancellationToken cancellationToken)
    {
        var route = _routes.GetOrAdd(model, static _ => new ModelRoute());
        var refresh = RefreshAsync(model, route);
        if (
            route.Current is { } known
            && time.GetElapsedTime(known.FetchedAt) is var age
            && age <= _stale
        )
        {
            try
            {
                return await refresh.WaitAsync(_wait, time, cancellationToken);
            }
            catch (Exception e)
                when (e is not NotFoundException && !cancellationToken.IsCancellationRequested)
            {
                LogStale(e, model, age.TotalSeconds);
                return known;
            }
        }

        await OutageDeadline.LimitAsync(refresh.WaitAsync(cancellationToken));
        return await refresh;
    }

    private Task<RouteSnapshot> RefreshAsync(string model, ModelRoute route)
    {
        lock (route)
        {
            if (route.Refreshing is { IsCompleted: false } running && !IsOverdue(route))
                return running;
            route.RefreshStartedAt = time.GetTimestamp();
            route.Refreshing = LoadAsync(model, route);
            return route.Refreshing;
        }
    }

    private bool IsOverdue(ModelRoute route) =>
        route is { Current: not null, IsWarming: false }
        && time.GetElapsedTime(route.RefreshStartedAt) > OverdueAfter;

    private async Task<RouteSnapshot> LoadAsync(string model, ModelRoute route)
    {
        // Yield so that the caller's lock is not held during the call.
        await Task.Yield();
        try
        {
            // Measure age from the request's start, since the response may miss later changes.
            var requestedAt = time.GetTimestamp();
            // These calls are shared, so no single request may cancel them. Orleans applies a timeout.
            var found = source.FindAsync(model, CancellationToken.None);
            // Avoid activating a second grain for a model that may not exist.
            if (route.Current is null && await found is null)
                throw Unknown(model, route);
            var serving = source.GetPolicyAsync(model, CancellationToken.None);
            await Task.WhenAll(found, serving);
            if (await found is not { } snapshot)
                throw Unknown(model, route);
            var policy = await serving;
            // Most models have no traffic section and skip the third call.
            var traffic = QualityPolicies.TrafficOf(policy.Policy) is null
                ? null
                : await source.GetTrafficAsync(model, CancellationToken.None);
            // A canary moves its alias before reporting that. Reread the model, or the alias would appear to have been moved back.
            if (traffic?.Canary is not null)
                snapshot = await source.FindAsync(model, CancellationToken.None)
                    ?? throw Unknown(model, route);
            var next = new RouteSnapshot(snapshot, policy, requestedAt)
            {
                Traffic = TrafficPlan.Create(snapshot, traffic),
            };
            if (route.Current is { } previous && previous.FetchedAt <= requestedAt)
                await WarmAsync(route, previous, next);
            var current = route.KeepNewer(next);
            Trim();
            return current;
        }
        catch (Exception e) when (e is not NotFoundException)
        {
            LogRefreshFailed(e, model);
            throw;
        }
        finally
        {
            if (route.Current is null)
                _routes.TryRemove(new(model, route));
        }
    }

    private NotFoundException Unknown(string model, ModelRoute route)
    {
        _routes.TryRemove(new(model, route));
        return new NotFoundException($"Request for unknown model: '{model}' was not found.");
    }

    private async Task ForceRefreshAsync(string model, ModelRoute route)
    {
        Task<RouteSnapshot>? running;
        lock (route)
            running = route.Refreshing;
        // A refresh in progress may predate the change.
        if (running is { IsCompleted: false })
            await Task.WhenAny(running);
        await Task.WhenAny(RefreshAsync(model, route));
    }

    /// <summary>Loads the versions that are new in the next snapshot while the previous one is still in use.</summary>
    private async Task WarmAsync(ModelRoute route, RouteSnapshot previous, RouteSnapshot next)
    {
        var added = Targets(next).Except(Targets(previous)).ToList();
        if (predictor is null || added.Count == 0)
            return;
        route.BeginWarming();
        try
        {
            using var timeout = new CancellationTokenSource(_warm, time);
            foreach (var version in added)
                await LoadAsync(new(next.Model.Name, version), timeout.Token);
        }
        catch (Exception e)
        {
            // The registry is authoritative. Requests to a version that cannot load fail with the reason.
            LogCold(e, next.Model.Name);
        }
        finally
        {
            route.EndWarming();
        }
    }

    private async Task LoadAsync(ModelVersionId version, CancellationToken timeout)
    {
        while (true)
        {
            try
            {
                await predictor!.Value.LoadAsync(version, timeout).AsTask().WaitAsync(timeout);
                return;
            }
            catch (TimeoutException) when (!timeout.IsCancellationRequested)
            {
                // A remote call can time out during a long load. The load continues, so call again to keep waiting.
                continue;
            }
        }
    }

    private static HashSet<int> Targets(RouteSnapshot snapshot) =>
        [
            .. snapshot
                .Model.Aliases.Values.Prepend(VersionReferences.NumberOf(snapshot.Model, ""))
                .Where(snapshot.Model.IsServable),
            .. snapshot.Traffic?.Versions ?? [],
        ];

    private void Trim()
    {
        if (_routes.Count <= options.Value.MaxRoutes)
            return;
        var oldest = _routes
            .Where(pair => pair.Value.Current is not null)
            .OrderBy(pair => pair.Value.Current!.FetchedAt)
            .Take(Math.Max(1, _routes.Count - (options.Value.MaxRoutes * 9 / 10)));
        foreach (var pair in oldest.ToList())
            _routes.TryRemove(pair);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "Model {Model} did not respond in time; using its route from {Age:F1} s ago."
    )]
    private partial void LogStale(Exception exception, string model, double age);

    [LoggerMessage(LogLevel.Warning, "The route of model {Model} could not be read.")]
    private partial void LogRefreshFailed(Exception exception, string model);

    [LoggerMessage(
        LogLevel.Warning,
        "The new target version of model {Model} could not be preloaded. Requests are routed to that version anyway."
    )]
    private partial void LogCold(Exception exception, string model);
}
