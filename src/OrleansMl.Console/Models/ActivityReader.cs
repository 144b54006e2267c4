using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Residency;
using OrleansMl.Core.Serving.Statistics;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Console.Models;

/// <summary>Reads all models' recent activity. A silo's pages share one read, since each read queries every silo for every model.</summary>
internal sealed class ActivityReader(
    IServingStatistics statistics,
    IModelResidency residency,
    ICatalog catalog,
    AccessPolicy policy,
    ModelRoutes routes,
    TimeProvider time
)
{
    private const int MaxAlerted = 1000;
    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(5);
    private readonly Lock _gate = new();
    private Task<IReadOnlyList<ModelActivity>>? _pendingRead;
    private long _lastReadAt;

    /// <summary>Returns the visible models that have calls or problems, those with problems first.</summary>
    public async Task<IReadOnlyList<ModelActivity>> ReadAsync(
        Caller viewer,
        CancellationToken cancellationToken
    )
    {
        var all = await Share().WaitAsync(cancellationToken);

        // A shared model's traffic and alerts belong to its owner.
        var owned = policy.Visible(viewer.Grant, Permission.Read, kind: null);
        return
        [
            .. all.Where(activity =>
                owned?.Includes(activity.Model) != false && viewer.Models.Permit(activity.Model)
            ),
        ];
    }

    private Task<IReadOnlyList<ModelActivity>> Share()
    {
        lock (_gate)
        {
            if (
                _pendingRead is null
                || (_pendingRead.IsCompleted && time.GetElapsedTime(_lastReadAt) >= CacheDuration)
                || _pendingRead.IsFaulted
            )
            {
                _pendingRead = ReadActivityAsync();
                _lastReadAt = time.GetTimestamp();
            }
            return _pendingRead;
        }
    }

    private async Task<IReadOnlyList<ModelActivity>> ReadActivityAsync()
    {
        // The read is shared by all viewers, so one leaving must not cancel it.
        var stop = CancellationToken.None;
        var counted = statistics.ListAsync(null, stop);
        var index = residency.IndexAsync(stop);
        var alerts = await AlertsAsync(stop);
        var calls = (await counted)
            .GroupBy(version => version.Version.Name)
            .ToDictionary(
                model => model.Key,
                model =>
                    model.Aggregate(default(RecentCalls), (sum, version) => sum + version.Recent)
            );
        var problems = (await index)
            .Where(residence => residence.State == ModelResidenceState.Failed)
            .GroupBy(residence => residence.Version.Name)
            .ToDictionary(
                model => model.Key,
                model => $"{model.First().Version} failed to load: {model.First().Reason}"
            );
        return
        [
            .. calls
                .Keys.Union(problems.Keys)
                .Union(alerts.Keys)
                .Select(model => new ModelActivity(
                    model,
                    calls.GetValueOrDefault(model),
                    alerts.GetValueOrDefault(model),
                    problems.GetValueOrDefault(model)
                ))
                .Where(activity => activity.Count > 0 || activity.HasProblems)
                .OrderByDescending(activity => activity.HasProblems)
                .ThenByDescending(activity => activity.Calls.Failed)
                .ThenByDescending(activity => activity.Count)
                .ThenBy(activity => activity.Model, StringComparer.Ordinal),
        ];
    }

    private async Task<Dictionary<string, ActiveAlerts>> AlertsAsync(
        CancellationToken cancellationToken
    )
    {
        var listed = await Listing<ActiveAlerts>.ReadAsync(
            catalog,
            new CatalogQuery(CatalogKinds.ActiveAlerts, [], Limit: MaxAlerted - 1),
            Caller.Local,
            row => row.Model,
            cancellationToken
        );
        var alerts = new Dictionary<string, ActiveAlerts>();
        foreach (var row in listed.Items)
        {
            // Disabling monitoring does not activate the grain that lists the model's alerts, so filter stale ones here.
            var route = await routes.GetAsync(row.Model, cancellationToken);
            if (route.Serving.Policy.Watch is not null)
                alerts[row.Model] = row;
        }
        return alerts;
    }
}
