using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Console.Experiments;

/// <summary>The selection of runs in a page's address: the API's query, and the simple controls that add to its filter.</summary>
internal sealed record RunFilter(
    ExperimentRunQuery Query,
    string? Name,
    string? Status,
    string? Source,
    string? Sort
)
{
    public const string Newest = "-started";

    /// <summary>The query parameters that select and sort runs.</summary>
    public static readonly string[] Parameters =
    [
        "experiment",
        "name",
        "status",
        "source",
        "filter",
        "sort",
    ];

    public static readonly string[] Statuses =
    [
        "running",
        "scheduled",
        "finished",
        "failed",
        "killed",
    ];

    public static readonly (string Value, string Text)[] Sources =
    [
        ("training", "Training runs"),
        ("search", "Searches"),
        ("trial", "Search trials"),
        ("mlflow", "Logged with MLflow"),
    ];

    /// <summary>Whether anything but the experiment narrows the list.</summary>
    public bool IsNarrowed => (Name ?? Status ?? Source ?? Query.Filter) is not null;

    public static RunFilter Read(HttpRequest request) =>
        new(
            ExperimentEndpoints.ReadQuery(request),
            ReadName(request),
            ReadChoice(request, "status", Statuses),
            ReadChoice(request, "source", [.. Sources.Select(source => source.Value)]),
            QueryReading.Text(request, "sort")
        );

    public static ExperimentReader ReaderOf(HttpContext context) =>
        new(context) { SortsNumbersByValue = true, NameContains = ReadName(context.Request) };

    /// <summary>Returns the query string that carries a page's selection over to another page.</summary>
    public static QueryString Carry(HttpRequest request) =>
        QueryString.Create(
            request.Query.Where(pair => Parameters.Contains(pair.Key) && pair.Value != "")
        );

    /// <summary>Quotes a value for MLflow's filter syntax.</summary>
    public static string Quote(string value) =>
        $"'{value.Replace("'", "''", StringComparison.Ordinal)}'";

    /// <exception cref="InvalidInputException">The filter or the sort order is invalid.</exception>
    public ExperimentRunQuery ToQuery()
    {
        // Checked alone, so that an error quotes only what the user typed.
        SearchGrammar.Runs.ParseFilter(Query.Filter);

        List<string> clauses = Query.Filter is null ? [] : [Query.Filter];
        if (Status is not null)
            clauses.Add($"status = {Quote(Status.ToUpperInvariant())}");
        if (Source is not null)
            clauses.Add(
                $"tags.{MirroredRun.KindTag} {(Source == "mlflow" ? "IS NULL" : $"= {Quote(Source)}")}"
            );

        return Query with
        {
            Filter = clauses.Count == 0 ? null : string.Join(" and ", clauses),
            OrderBy = Sort switch
            {
                null => Query.OrderBy,
                ['-', .. var column] => [$"{FieldOf(column)} DESC"],
                _ => [$"{FieldOf(Sort)} ASC"],
            },
        };
    }

    private static string? ReadName(HttpRequest request) =>
        QueryReading.Text(request, "name")?.Trim();

    private static string FieldOf(string column) =>
        column switch
        {
            "name" => "run_name",
            "status" => "status",
            "started" => "start_time",
            _ => RunColumn.Parse(column, "sort").Quoted,
        };

    private static string? ReadChoice(HttpRequest request, string key, string[] choices) =>
        QueryReading.Text(request, key) is var value && (value is null || choices.Contains(value))
            ? value
            : throw RequestException.Invalid(
                $"{key}: expected one of {string.Join(", ", choices)}, got '{value}'."
            );
}
