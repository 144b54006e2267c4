using System.Collections.Concurrent;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>An immutable snapshot of a model's versions, aliases and serving policy.</summary>
/// <param name="FetchedAt">The timestamp at which the fetch started.</param>
public sealed record RouteSnapshot(
    ModelSnapshot Model,
    ServingPolicySnapshot Serving,
    long FetchedAt
)
{
    /// <summary>The response cache policy, or null. Pipelines are never cached, because their step models can change without a new pipeline version.</summary>
    public CachePolicy? Cache => Model.IsPipeline ? null : Serving.Policy.Cache;

    /// <summary>The traffic plan, or null to route by reference alone.</summary>
    public TrafficPlan? Traffic { get; init; }

    /// <summary>The stages of the versions that were called, by number. They follow from <see cref="Serving"/>, so they expire with the snapshot.</summary>
    internal ConcurrentDictionary<int, IRequestStage[]> Stages { get; } =
        new(concurrencyLevel: 1, capacity: 1);
}
