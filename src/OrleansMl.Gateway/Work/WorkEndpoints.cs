using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Work;
using static System.FormattableString;

namespace OrleansMl.Gateway.Work;

/// <summary>Endpoints to submit, list, get, watch, cancel and resume tasks that have no dedicated routes, and to download their files.</summary>
internal static class WorkEndpoints
{
    private const int MaxSlots = 256;
    private const int MaxListed = 20;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var work = routes
            .MapGroup("/api/v1/work")
            .InArea("Work")
            // Documents and results are specific to the task kind and may expose any model.
            .Needs(OperationAccess.ReadTasks)
            .On(ResourceKind.Task, "name");
        work.MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List tasks, newest first")
            .WithName("listWork")
            .TakesPage()
            .TakesQuery("status", "Only tasks in this phase.", isList: true);
        // Same parameter name as below, because OpenAPI forbids paths that differ only in parameter names.
        work.MapPost("/{name}", SubmitAsync)
            .Needs(OperationAccess.SubmitTask)
            .ChecksProject()
            .Audited("work.submit", "work")
            .WithSummary("Submit a task of the named kind with its definition")
            .WithName("submitWork")
            .TakesQuery(
                "workId",
                "A task ID of your choice. If you repeat the request with the same ID, you get the existing task."
            )
            .TakesPriority()
            .TakesQuery(
                "keepSeconds",
                "Seconds to keep the task after it ends; the default depends on the kind of task.",
                JsonSchemaType.Integer
            )
            .TakesQuery(
                "accelerator",
                "Reserves a compute slot (a training device) of this type for the task: auto, cpu or cuda. By default, no slot is reserved, and the task runs on any silo that has capacity for it."
            )
            .TakesQuery(
                "again",
                "Whether to run the task even if an identical one has already run; default false.",
                JsonSchemaType.Boolean
            )
            .TakesQuery(
                "slots",
                "Number of slots that the task needs at the same time, 1 to 256; default 1.",
                JsonSchemaType.Integer
            )
            .Accepts<string>("application/json", DocumentText.Types)
            .Produces<WorkSnapshot>(StatusCodes.Status202Accepted);
        work.MapGet("/{name}", GetAsync)
            .WithSummary(
                "Show a task; ?seen=REVISION waits up to about 15 s for a different revision"
            )
            .TakesQuery(
                "seen",
                "For long polling: the revision number of the task status that you last received. The server waits up to about 15 seconds for a newer revision before it responds.",
                JsonSchemaType.Integer
            );
        work.MapPost("/{name}/cancel", (string name, HttpContext context) =>
                Grain(name, context).CancelAsync(context.RequestAborted)
            )
            .Needs(OperationAccess.ControlTask)
            .Audited("work.cancel", "work", "name")
            .WithSummary("Cancel a task")
            .TakesNoBody();
        work.MapPost("/{name}/resume", (string name, HttpContext context) =>
                Grain(name, context).ResumeAsync(context.RequestAborted)
            )
            .Needs(OperationAccess.ControlTask)
            .Audited("work.resume", "work", "name")
            .WithSummary("Resume a failed or cancelled task from its latest checkpoint")
            .TakesNoBody();
        work.MapMethods("/{name}/files/{file}", ["GET", "HEAD"], FileAsync)
            .WithSummary("Download a file that a task produced")
            .Produces<Stream>(StatusCodes.Status200OK, "application/octet-stream");
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync<WorkPhase>(
            catalog,
            CatalogKinds.Work,
            Caller.Visible(context, ResourceKind.Task),
            context
        );

    private static async Task<IResult> SubmitAsync(
        string name,
        [FromServices] WorkKinds kinds,
        TimeProvider time,
        HttpContext context
    )
    {
        // Check here: the grain sees this silo as the caller, and silos may submit any task kind.
        var kind = WorkKind.Find(kinds.All, name, fromOutside: true);
        var request = context.Request;
        var id = QueryReading.Text(request, "workId")
            ?? Invariant(
                $"{name}-{time.GetUtcNow():yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString("N")[..8]}"
            );
        var spec = new WorkSpec
        {
            Kind = name,
            Document = await DocumentText.ReadAsync(context, "document"),
            Needs = new WorkNeeds
            {
                Accelerator = QueryReading.Text(request, "accelerator"),
                Slots = QueryReading.Integer(request, "slots", 1, 1, MaxSlots),
            },
            Priority = QueryReading.Priority(request),
            KeepFor = QueryReading.KeepFor(request),
            SubmittedBy = Caller.Name(context),
            Again = QueryReading.Flag(request, "again"),
        };
        id = await Submissions.AuthorizeAsync(
            context,
            QueryReading.Name(id, "work"),
            kind.GetUses(spec.Document, [])
        );
        var work = await Grain(id, context).SubmitAsync(spec, context.RequestAborted);
        AuditTrail.AddDetail(context, $"kind {name}", $"work/{id}");
        context.Response.Headers.Location = $"/api/v1/work/{id}";
        return JsonResults.Of(work, StatusCodes.Status202Accepted);
    }

    private static async Task<WorkSnapshot> GetAsync(string name, HttpContext context) =>
        await FindAsync(
            name,
            QueryReading.OptionalInteger(context.Request, "seen", 0, int.MaxValue),
            context
        );

    private static async Task<IResult> FileAsync(
        string name,
        string file,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var files = (await FindAsync(name, seen: null, context)).Files;
        // Routing leaves an escaped slash as it is.
        file = file.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
        var found = files.FirstOrDefault(each => each.Name == file)
            ?? throw new NotFoundException(
                $"Task '{name}' has no file '{file}'. Available files: {string.Join(", ", files.Take(MaxListed).Select(each => each.Name).DefaultIfEmpty("none"))}."
            );
        return await ArtifactDownload.SendAsync(
            found.Artifact,
            Path.GetFileName(found.Name),
            artifacts,
            context
        );
    }

    private static async Task<WorkSnapshot> FindAsync(string name, int? seen, HttpContext context)
    {
        var grain = Grain(name, context);
        return await (
            seen is { } revision
                ? grain.WaitAsync(revision, context.RequestAborted)
                : grain.GetAsync(context.RequestAborted)
        )
            ?? throw new NotFoundException($"Task '{name}' was not found.");
    }

    private static IWorkGrain Grain(string id, HttpContext context) =>
        context.Grain<IWorkGrain>(QueryReading.Name(id, "work"));
}
