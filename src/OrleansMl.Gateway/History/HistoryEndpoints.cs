using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.History;

/// <summary>Serves the history of metrics.</summary>
internal static class HistoryEndpoints
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapGet("/api/v1/history", ListAsync)
            .Needs(Permission.Read)
            .FiltersByProject()
            .InArea("Cluster")
            .WithSummary(
                "Show metrics over time: requests, latency, drift, silo resources and project usage"
            )
            .TakesQuery(
                "scope",
                "What to show metrics for: 'cluster', 'silo', 'project', 'model' or 'inputs'. Default: cluster."
            )
            .TakesQuery(
                "name",
                "The name of the silo, project or model to show. Default: all that have metrics in the selected time range."
            )
            .TakesQuery("range", "The time range to show: 'hour', 'day' or 'month'. Default: hour.")
            .TakesPage();

    /// <summary>Reads the query parameter <c>range</c>.</summary>
    /// <exception cref="RequestException">The parameter is invalid: 400.</exception>
    public static HistoryRange ReadRange(
        HttpRequest request,
        HistoryRange defaultRange = HistoryRange.Hour
    ) => ReadChoice(request, "range", defaultRange);

    private static async Task<IReadOnlyList<MetricHistory>> ListAsync(
        HistoryReader reader,
        HttpContext context
    )
    {
        var scope = ReadChoice(context.Request, "scope", HistoryScope.Cluster);
        var range = ReadRange(context.Request);
        var (offset, limit) = QueryReading.Page(context.Request);
        var viewer = Caller.Of(context);
        if (QueryReading.Text(context.Request, "name") is not { } name)
            return
            [
                .. (await reader.ListAsync(viewer, scope, range, context.RequestAborted))
                    .Skip(offset)
                    .Take(limit),
            ];

        if (scope == HistoryScope.Cluster)
            throw RequestException.Invalid(
                $"name: got '{name}', but the default scope 'cluster' does not take a name. Add a scope, such as scope=model."
            );

        QueryReading.Name(name, "name");
        return [await reader.ReadAsync(viewer, scope, name, range, context.RequestAborted)];
    }

    private static T ReadChoice<T>(HttpRequest request, string key, T defaultValue)
        where T : struct, Enum
    {
        if (QueryReading.Text(request, key) is not { } text)
            return defaultValue;

        var choices = Enum.GetValues<T>()
            .ToDictionary(value => JsonNamingPolicy.CamelCase.ConvertName(value.ToString()));
        return choices.TryGetValue(text, out var choice)
            ? choice
            : throw RequestException.Invalid(
                $"{key}: expected one of {string.Join(", ", choices.Keys)}, got '{text}'."
            );
    }
}
