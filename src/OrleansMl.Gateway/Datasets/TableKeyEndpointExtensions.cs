using Microsoft.AspNetCore.Builder;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>How endpoints say that they read a table.</summary>
internal static class TableKeyEndpointExtensions
{
    /// <summary>It reads a table, in the way that these keys say.</summary>
    public static TBuilder TakesTableKeys<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        TableKeys.All.Aggregate(builder, (each, key) => each.TakesQuery(key.Name, key.Description));
}
