using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Gateway.Experiments;

namespace OrleansMl.Console.Experiments;

/// <summary>A metric, parameter or tag as a column of a table or an axis of a chart.</summary>
/// <param name="Kind"><c>metrics</c>, <c>params</c> or <c>tags</c>.</param>
/// <param name="Key">The name within its kind.</param>
public sealed record RunColumn(string Kind, string Key)
{
    private const string Metrics = "metrics";
    private const string Params = "params";
    private const string Tags = "tags";

    /// <summary>The name in addresses and CSV files, such as <c>metrics.loss</c>.</summary>
    public string Id => $"{Kind}.{Key}";

    internal bool IsMetric => Kind == Metrics;

    internal string Group =>
        Kind switch
        {
            Metrics => "Metrics",
            Params => "Parameters",
            _ => "Tags",
        };

    /// <summary>The name in MLflow's filter syntax.</summary>
    internal string Quoted => $"{Kind}.`{Key.Replace("`", "``", StringComparison.Ordinal)}`";

    internal static RunColumn Metric(string key) => new(Metrics, key);

    internal static RunColumn Param(string key) => new(Params, key);

    internal static RunColumn Tag(string key) => new(Tags, key);

    internal static RunColumn Parse(string id, string parameter) =>
        id.Split('.', 2) is [(Metrics or Params or Tags) and var kind, { Length: > 0 } key]
            ? new(kind, key)
            : throw new InvalidInputException(
                $"{parameter}: expected metrics.NAME, params.NAME or tags.NAME, got '{id}'."
            );

    /// <summary>Reads the columns that a repeatable query parameter names.</summary>
    internal static List<RunColumn> Read(HttpRequest request, string parameter, int limit)
    {
        var ids = ExperimentEndpoints.Values(request, parameter).Distinct().ToList();
        return ids.Count <= limit
            ? ids.ConvertAll(id => Parse(id, parameter))
            : throw new InvalidInputException(
                $"{parameter}: expected at most {limit} columns, got {ids.Count}. Go back and select fewer."
            );
    }

    /// <summary>Returns a run's exact value; null if it has none.</summary>
    internal string? ValueOf(ExperimentRun run) =>
        Kind switch
        {
            Metrics => run.Metrics.TryGetValue(Key, out var value)
                ? value.ToString(CultureInfo.InvariantCulture)
                : null,
            Params => run.Params.GetValueOrDefault(Key),
            _ => run.Tags.GetValueOrDefault(Key),
        };
}
