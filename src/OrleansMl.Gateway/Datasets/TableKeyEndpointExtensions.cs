using Microsoft.AspNetCore.Builder;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

internal static class TableKeyEndpointExtensions
{
    /// <summary>Declares that the endpoint accepts table parsing options.</summary>
    public static TBuilder TakesTableKeys<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder =>
        TableKeys.All.Aggregate(builder, (each, key) => each.TakesQuery(key.Name, key.Description));
}
