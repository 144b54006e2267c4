using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Submission;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Federated jobs for operators: submit, list, show, watch, change, pause, resume and cancel.</summary>
internal static class FederatedJobEndpoints
{
    private const string Kind = "federated-job";
    private const int DefaultRounds = 100;
    private const int MaxRounds = 1000;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var jobs = routes
            .MapGroup("/api/v1/federated/jobs")
            .InArea("Federated jobs")
            .Needs(OperationAccess.ReadFederatedJob)
            .On(ResourceKind.FederatedJob, "job");
        jobs.MapPost("/", SubmitAsync)
            .Needs(OperationAccess.ControlFederatedJob)
            .ChecksProject()
            .Audited("federated.submit", Kind)
            .WithSummary("Submit a federated job")
            .TakesQuery(
                "simulated",
                "If true, a job without a 'secure' section masks no updates, and admits only devices with the label oml.simulated=true.",
                JsonSchemaType.Boolean
            )
            .Accepts<string>("application/json", DocumentText.Types)
            .Produces<FederatedJobSnapshot>(StatusCodes.Status202Accepted);
        jobs.MapPut("/{job}", ChangeAsync)
            .Needs(OperationAccess.ControlFederatedJob)
            .Audited("federated.change", Kind, "job")
            .WithSummary(
                "Update a federated job, effective from its next round; If-Match holds the expected revision"
            )
            .TakesHeader(
                "If-Match",
                "Update the job only if its current revision equals this value."
            )
            .Accepts<string>("application/json", DocumentText.Types);
        routes
            .MapPost("/api/v1/federated/check", CheckAsync)
            .InArea("Federated jobs")
            .Needs(OperationAccess.ReadFederatedJob)
            .ChecksProject()
            .WithSummary("Preview a federated job's definition without changing anything")
            .WithName("checkFederatedJob")
            .Accepts<string>("application/json", DocumentText.Types);
        jobs.MapGet("/", ListAsync)
            .Needs(Permission.Read, ModelScope.All)
            .FiltersByProject()
            .WithSummary("List federated jobs, newest first")
            .TakesPage()
            .TakesQuery("status", "List only the jobs in this phase.", isList: true);
        jobs.MapGet("/{job}", GetAsync)
            .WithSummary(
                "Show a federated job; ?wait=REVISION waits up to about 15 s for a different revision"
            )
            .TakesQuery(
                "wait",
                "To wait for a change, pass the job's revision number from the previous response. The server responds when the revision changes or the wait times out.",
                JsonSchemaType.Integer
            );
        jobs.MapGet("/{job}/rounds", RoundsAsync)
            .WithSummary("List finished rounds in order; ?from=ROUND&limit=N")
            .TakesQuery("from", "The first round; default 1.", JsonSchemaType.Integer)
            .TakesQuery("limit", "Maximum number of rounds.", JsonSchemaType.Integer);
        jobs.MapGet("/{job}/events", EventsAsync)
            .WithSummary("Follow a federated job as Server-Sent Events")
            .WithName("followFederatedJob")
            .Produces<FederatedJobSnapshot>(StatusCodes.Status200OK, "text/event-stream");
        Command("pause", "Pause a federated job after its open round ends", (job, token) =>
            job.PauseAsync(token)
        );
        Command(
            "resume",
            "Resume a paused, failed or cancelled job from its latest weights",
            (job, token) => job.ResumeAsync(token)
        );
        Command("cancel", "Cancel a federated job and discard its open round", (job, token) =>
            job.CancelAsync(token)
        );

        void Command(
            string name,
            string summary,
            Func<IFederatedJobGrain, CancellationToken, Task<FederatedJobSnapshot>> run
        ) =>
            jobs.MapPost($"/{{job}}/{name}", async (string job, HttpContext context) =>
                {
                    await FindAsync(job, context);
                    return await run(
                        context.Grain<IFederatedJobGrain>(job),
                        context.RequestAborted
                    );
                })
                .Needs(OperationAccess.ControlFederatedJob)
                .Audited($"federated.{name}", Kind, "job")
                .WithSummary(summary)
                .TakesNoBody();
    }

    /// <summary>Finds a job and checks that the caller may access its model.</summary>
    /// <exception cref="NotFoundException">The job does not exist.</exception>
    public static async Task<FederatedJobSnapshot> FindAsync(string job, HttpContext context)
    {
        QueryReading.Name(job, "federated job");
        var found = await context.Grain<IFederatedJobGrain>(job).GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Federated job '{job}' was not found.");
        Caller.RequireModel(context, found.Spec.Model.RegisterAs);
        return found;
    }

    private static async Task<IResult> SubmitAsync(
        FederatedSubmission submission,
        HttpContext context
    )
    {
        var job = await submission.SubmitAsync(
            await ReadAuthorizedAsync(context),
            model => Caller.RequireModel(context, model),
            Caller.Name(context),
            context.RequestAborted,
            isSimulated: QueryReading.Flag(context.Request, "simulated")
        );
        AuditTrail.AddDetail(
            context,
            $"model {job.Spec.Model.RegisterAs}",
            $"{Kind}/{job.Spec.Name}"
        );
        context.Response.Headers.Location = $"/api/v1/federated/jobs/{job.Spec.Name}";
        return JsonResults.Of(job, StatusCodes.Status202Accepted);
    }

    private static async Task<FederatedJobSnapshot> ChangeAsync(
        string job,
        FederatedSubmission submission,
        HttpContext context
    )
    {
        var known = await FindAsync(job, context);
        var revision = SeenRevision(context.Request) ?? known.Revision;
        var spec = await submission.PlanAsync(
            await ReadAuthorizedAsync(context),
            known.Spec,
            model => Caller.RequireModel(context, model),
            Caller.Name(context),
            context.RequestAborted
        );
        if (spec.Name != job)
            throw RequestException.Invalid(
                $"name: the URL specifies the job '{job}', but the definition specifies '{spec.Name}'."
            );
        return await context
            .Grain<IFederatedJobGrain>(job)
            .ChangeAsync(spec, revision, context.RequestAborted);
    }

    private static async Task<FederatedSpec> CheckAsync(
        FederatedSubmission submission,
        HttpContext context
    ) =>
        await submission.PlanAsync(
            await ReadAuthorizedAsync(context),
            known: null,
            model => Caller.RequireModel(context, model),
            Caller.Name(context),
            context.RequestAborted
        );

    // Accepts the definition as YAML or JSON, or a JSON object whose only key, config, holds it as a string.
    private static async Task<string> ReadAsync(HttpContext context)
    {
        var text = await DocumentText.ReadAsync(context, "federated job");
        if (!RequestBodies.IsJson(context.Request.ContentType))
            return text;
        using var json = JsonDocument.Parse(text);
        return
            json.RootElement is { ValueKind: JsonValueKind.Object } root
            && root.EnumerateObject().Count() == 1
            && root.TryGetProperty("config", out var config)
            && config.ValueKind == JsonValueKind.String
            ? config.GetString()!
            : text;
    }

    private static long? SeenRevision(HttpRequest request)
    {
        var shown = request.Headers.IfMatch.ToString();
        if (shown.Length == 0 || shown == "*")
            return null;
        return long.TryParse(
            shown.Trim('"'),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out var revision
        )
            ? revision
            : throw RequestException.Invalid(
                $"If-Match: expected a job revision such as \"12\", got '{shown}'."
            );
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync<FederatedJobPhase>(
            catalog,
            CatalogKinds.FederatedJob,
            Caller.Visible(context, ResourceKind.FederatedJob),
            context
        );

    private static async Task<FederatedJobSnapshot> GetAsync(string job, HttpContext context)
    {
        var seen = QueryReading.OptionalInteger(context.Request, "wait", 0, int.MaxValue);
        var found = await FindAsync(job, context);
        if (seen == found.Revision)
            found = await context
                .Grain<IFederatedJobGrain>(job)
                .WaitAsync(found.Revision, context.RequestAborted)
                ?? found;
        context.Response.Headers.ETag = $"\"{found.Revision}\"";
        return found;
    }

    private static async Task<IReadOnlyList<RoundRecord>> RoundsAsync(
        string job,
        HttpContext context
    )
    {
        var from = QueryReading.Integer(context.Request, "from", 1, 1, int.MaxValue);
        var limit = QueryReading.Integer(context.Request, "limit", DefaultRounds, 1, MaxRounds);
        await FindAsync(job, context);
        return await context
            .Grain<IFederatedJobGrain>(job)
            .GetHistoryAsync(from, limit, context.RequestAborted);
    }

    private static async Task EventsAsync(
        string job,
        FederatedEvents events,
        HttpContext context
    ) => await events.WriteAsync(context, await FindAsync(job, context));

    /// <summary>Reads a definition, and checks that the caller may submit it in the project of its name.</summary>
    private static async Task<string> ReadAuthorizedAsync(HttpContext context)
    {
        var text = await ReadAsync(context);
        var document = FederatedSubmission.Read(text);
        Caller.Require(context, ResourceKind.FederatedJob, document.Name);
        await Submissions.RequireScopeAsync(context, document.GetUses());
        return text;
    }
}
