using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Security;

/// <summary>The audit log, for administrators.</summary>
internal static class AuditEndpoints
{
    private const int DefaultLimit = 100;

    private static readonly string Outcomes = string.Join(", ", Enum.GetNames<AuditOutcome>())
        .ToLowerInvariant();

    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapGet("/api/v1/audit", ListAsync)
            .Needs(OperationAccess.ReadAuditLog)
            .FiltersByProject()
            .InArea("Trust")
            .WithSummary(
                "List audit records, newest first; filters: actor, action, subject, request, outcome, from, to"
            )
            .TakesQuery("actor", "Only actions by this caller.")
            .TakesQuery("action", "Only this action, such as model.alias.move.")
            .TakesQuery("subject", "Only actions on this subject, such as model/fashion.")
            .TakesQuery("request", "Only records with this request ID.")
            .TakesQuery("outcome", "Only records with this outcome, such as done or failed.")
            .TakesQuery("from", "Only records at or after this time (ISO 8601).")
            .TakesQuery("to", "Only records before this time (ISO 8601).")
            .TakesQuery(
                "before",
                "Only records older than the one with this ID, for paging.",
                JsonSchemaType.Integer
            )
            .TakesQuery("limit", "Maximum number of records; default 100.", JsonSchemaType.Integer);

    private static Task<AuditPage> ListAsync(IAuditLog log, HttpContext context) =>
        ReadAsync(log, ReadQuery(context.Request, DefaultLimit), context);

    /// <summary>Reads the filters and the page size from a request's query.</summary>
    public static AuditQuery ReadQuery(HttpRequest request, int defaultLimit) =>
        new(
            QueryReading.Text(request, "actor"),
            QueryReading.Text(request, "action"),
            QueryReading.Text(request, "subject"),
            QueryReading.Text(request, "request"),
            QueryReading.Time(request, "from"),
            QueryReading.Time(request, "to"),
            Before(request),
            QueryReading.Integer(request, "limit", defaultLimit, 1, QueryReading.MaxPage)
        )
        {
            Outcome = Outcome(request),
        };

    /// <summary>Returns a page of the matching records that the caller may see.</summary>
    public static async Task<AuditPage> ReadAsync(
        IAuditLog log,
        AuditQuery query,
        HttpContext context
    )
    {
        // Fetch one extra record to detect a next page.
        var limit = query.Limit;
        var found = await log.ListAsync(
            await RestrictAsync(query with { Limit = limit + 1 }, context),
            context.RequestAborted
        );
        return new AuditPage
        {
            Items = [.. found.Take(limit)],
            Next = found.Count > limit ? found[limit - 1].Id : null,
        };
    }

    // A project's administrator sees the records about its resources, its keys and the project itself.
    private static async Task<AuditQuery> RestrictAsync(AuditQuery query, HttpContext context)
    {
        var caller = Caller.Of(context).Grant;
        if (caller.HasEverywhere(Permission.Administer))
            return query;

        // Subjects without a prefix include the cluster's own, so the default project has no log of its own.
        List<string> projects =
        [
            .. caller
                .ProjectsWith(Permission.Administer)
                .Intersect(Caller.Visible(context, kind: null, Permission.Administer)!.Prefixed),
        ];
        if (projects.Count == 0)
            throw RequestException.InsufficientScope(
                $"'{caller.Name}' is not allowed to read the audit log. The caller must be a cluster administrator or have the admin role in a project other than 'default'."
            );

        var keys = await KeyEndpoints.ListAsync(context);
        return query with
        {
            Projects = projects,
            AlsoSubjects =
            [
                .. projects.Select(project => $"project/{project}"),
                .. keys.Select(key => $"key/{key.Id}"),
            ],
        };
    }

    private static long? Before(HttpRequest request)
    {
        if (QueryReading.Text(request, "before") is not { } text)
            return null;
        return
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            && id > 0
            ? id
            : throw RequestException.Invalid(
                $"before: expected the id of an audit record, got '{text}'."
            );
    }

    private static AuditOutcome? Outcome(HttpRequest request)
    {
        if (QueryReading.Text(request, "outcome") is not { } text)
            return null;
        return
            text.All(char.IsAsciiLetter)
            && Enum.TryParse<AuditOutcome>(text, ignoreCase: true, out var outcome)
            ? outcome
            : throw RequestException.Invalid($"outcome: expected one of {Outcomes}, got '{text}'.");
    }
}
