using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Experiments;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Experiments;

/// <summary>List experiments and compare their runs.</summary>
internal static class ExperimentEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var experiments = routes
            .MapGroup("/api/v1/experiments")
            .InArea("Experiments")
            .Needs(OperationAccess.ReadExperiments)
            .FiltersByProject();

        experiments
            .MapGet("/", (Delegate)ListAsync)
            .WithSummary("List experiments, newest first")
            .TakesPage();
        experiments
            .MapGet("/runs", (Delegate)CompareAsync)
            .WithSummary("Filter, sort and compare the runs of experiments")
            .TakesRunQuery("default 100");
        experiments
            .MapGet("/runs.csv", (Delegate)DownloadAsync)
            .WithSummary("Download the runs of experiments as CSV")
            .WithName("downloadExperimentRuns")
            .TakesRunQuery("default: all")
            .Produces<string>(StatusCodes.Status200OK, "text/csv");
    }

    /// <summary>Reads a selection of runs from the query string.</summary>
    public static ExperimentRunQuery ReadQuery(HttpRequest request)
    {
        var filters = Values(request, "filter");
        return new ExperimentRunQuery
        {
            Experiments = Values(request, "experiment"),
            Runs = Values(request, "run"),
            Filter = filters.Length == 0 ? null : string.Join(" and ", filters),
            OrderBy = Values(request, "orderBy"),
            Offset = QueryReading.Integer(
                request,
                "offset",
                0,
                0,
                int.MaxValue - ExperimentReader.MaxRuns - 1
            ),
            Limit = QueryReading.OptionalInteger(request, "limit", 1, ExperimentReader.MaxRuns),
        };
    }

    /// <summary>Responds with the runs that a query selects, as a CSV file.</summary>
    public static async Task<IResult> SendCsvAsync(
        ExperimentReader reader,
        ExperimentRunQuery query,
        CancellationToken cancellationToken
    )
    {
        var wantsAll = query is { Limit: null, Runs: [] };
        var table = await reader.CompareAsync(
            wantsAll ? query with { Limit = ExperimentReader.MaxRuns } : query
        );
        if (wantsAll && table.Next is not null)
            throw RequestException.Invalid(
                $"More than {ExperimentReader.MaxRuns} runs match, which is too many for one download. Add a filter, or download the runs in pages with 'limit' and 'offset'."
            );

        return Results.Stream(
            body => RunCsv.WriteAsync(body, table, cancellationToken),
            "text/csv; charset=utf-8",
            "runs.csv"
        );
    }

    private static Task<IResult> DownloadAsync(HttpContext context) =>
        SendCsvAsync(
            new ExperimentReader(context),
            ReadQuery(context.Request),
            context.RequestAborted
        );

    private static Task<ExperimentPage> ListAsync(HttpContext context)
    {
        var (offset, limit) = QueryReading.Page(context.Request);
        return new ExperimentReader(context).ListAsync(offset, limit);
    }

    private static Task<ExperimentRunTable> CompareAsync(HttpContext context) =>
        new ExperimentReader(context).CompareAsync(ReadQuery(context.Request));

    /// <summary>Reads the values of a repeatable query parameter, without blank ones.</summary>
    public static string[] Values(HttpRequest request, string key)
    {
        string[] values =
        [
            .. request
                .Query[key]
                .OfType<string>()
                .Where(value => !string.IsNullOrWhiteSpace(value)),
        ];
        return values.Any(value => value.Contains('\0', StringComparison.Ordinal))
            ? throw RequestException.Invalid($"{key}: expected text without the character U+0000.")
            : values;
    }

    private static RouteHandlerBuilder TakesRunQuery(
        this RouteHandlerBuilder route,
        string defaultLimit
    ) =>
        route
            .TakesQuery(
                "experiment",
                "The name of an experiment; default: all experiments.",
                isList: true
            )
            .TakesQuery(
                "run",
                "The ID or name of a run to compare. Repeat the parameter for up to 50 runs. It cannot be combined with 'filter'.",
                isList: true
            )
            .TakesQuery(
                "filter",
                "A filter in MLflow's syntax, such as metrics.rmse < 3 and params.depth = '4'."
            )
            .TakesQuery(
                "orderBy",
                "A sort key, such as metrics.rmse ASC; default: newest first.",
                isList: true
            )
            .TakesQuery("offset", "Number of runs to skip; default 0.", JsonSchemaType.Integer)
            .TakesQuery(
                "limit",
                $"Maximum number of runs, 1 to 50,000; {defaultLimit}.",
                JsonSchemaType.Integer
            );
}
