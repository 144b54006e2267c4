using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace OrleansMl.Aspire.Hosting;

/// <summary>A cluster has no process of its own: its settings go to its silos, and its state comes from them.</summary>
internal static class ClusterLifecycle
{
    public static Task PrepareAsync(OrleansMlResource cluster)
    {
        if (cluster is { Silos.Count: > 1, Database: null })
            throw new DistributedApplicationException(
                $"'{cluster.Name}' has {cluster.Silos.Count} replicas, but the embedded database supports only one silo. Add WithPostgres."
            );

        foreach (var silo in cluster.Silos)
        {
            // Aspire caches a callback's result in its annotation, so silos cannot share one.
            foreach (var environment in cluster.Annotations.OfType<EnvironmentCallbackAnnotation>())
                silo.Annotations.Add(new EnvironmentCallbackAnnotation(environment.Callback));
            foreach (var wait in cluster.Annotations.OfType<WaitAnnotation>())
                silo.Annotations.Add(wait);
        }
        return Task.CompletedTask;
    }

    public static async Task FollowSilosAsync(
        OrleansMlResource cluster,
        InitializeResourceEvent start,
        CancellationToken cancellationToken
    )
    {
        var states = cluster.Silos.ToDictionary(
            silo => silo.Name,
            _ => KnownResourceStates.Starting
        );
        await foreach (var change in start.Notifications.WatchAsync(cancellationToken))
        {
            if (!states.ContainsKey(change.Resource.Name) || change.Snapshot.State is null)
                continue;

            states[change.Resource.Name] = StateOf(change.Snapshot);
            var state = Summarize(states.Values);
            await start.Notifications.PublishUpdateAsync(cluster, snapshot =>
                snapshot with
                {
                    State = state,
                }
            );
        }
    }

    private static string StateOf(CustomResourceSnapshot silo) =>
        silo.State!.Text == KnownResourceStates.Running
        && silo.HealthStatus is not HealthStatus.Healthy
            ? KnownResourceStates.Starting
            : silo.State.Text;

    // One ready silo is enough, because clients fail over.
    private static string Summarize(IReadOnlyCollection<string> states) =>
        states.Contains(KnownResourceStates.Running)
            ? KnownResourceStates.Running
            : states.Except(KnownResourceStates.TerminalStates).FirstOrDefault() ?? states.First();
}
