using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving.Routing;

/// <summary>A cache key that changes whenever a model's <see cref="FormerVersions"/> can change.</summary>
internal readonly record struct RoutingState(int Latest, DateTimeOffset MovedAt, int Deleted)
{
    public static RoutingState Of(ModelSnapshot model) =>
        new(
            model.LatestVersion,
            model.History is [var last, ..] ? last.At : default,
            model.DeletedVersions?.Count ?? 0
        );
}
