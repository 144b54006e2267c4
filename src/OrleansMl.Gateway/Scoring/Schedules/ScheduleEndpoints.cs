using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Core.Scoring.Schedules;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Gateway.Scoring.Schedules;

/// <summary>Set, check, list, show, pause, run and delete schedules of batch jobs.</summary>
internal static class ScheduleEndpoints
{
    private const int MaxPreview = 100;
    private const int DefaultPreview = 10;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var schedules = routes
            .MapGroup("/api/v1/schedules")
            .InArea("Schedules")
            .Needs(OperationAccess.ReadSchedule)
            .On(ResourceKind.Schedule, "schedule");
        schedules
            .MapGet("/", ListAsync)
            .Needs(OperationAccess.ListSchedules)
            .FiltersByProject()
            .WithSummary("List schedules, newest first")
            .TakesPage();
        schedules
            .MapPut("/{schedule}", SetAsync)
            .Needs(OperationAccess.ControlSchedule)
            .Audited("schedule.set", "schedule", "schedule")
            .WithSummary(
                "Create or replace a schedule, provided that its scoring job can currently run"
            )
            .TakesQuery(
                "expected",
                "Update the schedule only if its current revision equals this value.",
                JsonSchemaType.Integer
            )
            .Accepts<string>("application/json", DocumentText.Types);
        schedules
            .MapPost("/validate", ValidateAsync)
            .ChecksProject()
            .WithSummary("Validate a schedule and show when it would fire; ?count= is 1 to 100")
            .TakesQuery("count", "Number of firings, 1 to 100.", JsonSchemaType.Integer)
            .Accepts<string>("application/json", DocumentText.Types);
        schedules
            .MapGet("/{schedule}", GetAsync)
            .WithSummary("Show a schedule, its next firings and the outcomes of recent ones");
        schedules
            .MapGet("/{schedule}/next", NextAsync)
            .WithSummary("List a schedule's next firing times; ?count= is 1 to 100")
            .WithName("listScheduleFirings")
            .TakesQuery("count", "Number of firings, 1 to 100.", JsonSchemaType.Integer);
        schedules
            .MapPost("/{schedule}/pause", (string schedule, HttpContext context) =>
                PauseAsync(schedule, true, context)
            )
            .Needs(OperationAccess.ControlSchedule)
            .Audited("schedule.pause", "schedule", "schedule")
            .WithSummary("Pause a schedule")
            .TakesNoBody();
        schedules
            .MapPost("/{schedule}/resume", (string schedule, HttpContext context) =>
                PauseAsync(schedule, false, context)
            )
            .Needs(OperationAccess.ControlSchedule)
            .Audited("schedule.resume", "schedule", "schedule")
            .WithSummary("Resume a paused schedule; firings missed while it was paused are skipped")
            .TakesNoBody();
        schedules
            .MapPost("/{schedule}/run", RunAsync)
            .Needs(OperationAccess.ControlSchedule)
            .Audited("schedule.run", "schedule", "schedule")
            .WithSummary("Fire a schedule now; repeating a ?commandId= returns the same firing")
            .TakesNoBody()
            .TakesCommandId()
            .Produces<ScheduleFiring>(StatusCodes.Status202Accepted);
        schedules
            .MapDelete("/{schedule}", DeleteAsync)
            .Needs(OperationAccess.ControlSchedule)
            .Audited("schedule.delete", "schedule", "schedule")
            .WithSummary("Delete a schedule; its active jobs continue");
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.BatchSchedule,
            Caller.Visible(context, ResourceKind.Schedule),
            context
        );

    private static async Task<BatchScheduleSnapshot> SetAsync(
        string schedule,
        ScoringPlanner planner,
        IProjects projects,
        HttpContext context
    )
    {
        var expected = QueryReading.OptionalInteger(context.Request, "expected", 0, int.MaxValue);
        var spec = await ReadAsync(context);
        var grain = Grain(schedule, context);
        // Replacing a schedule also requires access to its current model.
        if (await grain.GetAsync(context.RequestAborted) is { } known)
            Caller.RequireModel(context, known.Spec.Batch.Model);

        projects.Require(schedule, ResourceUses.Of(spec.Batch));
        await Submissions.RequireScopeAsync(context, ResourceUses.Of(spec.Batch));
        await RequireRunnableAsync(spec.Batch, planner, context);
        return await grain.SetAsync(
            spec with
            {
                SetBy = Caller.Name(context),
            },
            expected,
            context.RequestAborted
        );
    }

    private static async Task<SchedulePreview> ValidateAsync(
        ScoringPlanner planner,
        TimeProvider time,
        HttpContext context
    )
    {
        var spec = await ReadAsync(context);
        Caller.Require(context, ResourceKind.Model, spec.Batch.Model);
        Caller.Require(context, ResourceKind.Dataset, spec.Batch.Dataset);

        var now = time.GetUtcNow();
        // The silos' configured minimum interval is checked when the schedule is saved.
        var problems = ScheduleChecks.Problems(
            "schedule",
            Timetable.Of(spec),
            TimeSpan.FromMinutes(1),
            now
        );
        if (problems.Count > 0)
            throw RequestException.Invalid(string.Join(' ', problems));
        var preview = Preview("schedule", spec, now, context);
        await Submissions.AuthorizeAsync(context, "check", ResourceUses.Of(spec.Batch));
        await RequireRunnableAsync(spec.Batch, planner, context);
        return preview;
    }

    /// <summary>Returns a schedule whose model the caller may use.</summary>
    public static async Task<BatchScheduleSnapshot> GetAsync(
        string schedule,
        HttpContext context
    ) => (await FindAsync(schedule, context)).Found;

    private static async Task<SchedulePreview> NextAsync(
        string schedule,
        TimeProvider time,
        HttpContext context
    )
    {
        var (_, found) = await FindAsync(schedule, context);
        return Preview(schedule, found.Spec, time.GetUtcNow(), context);
    }

    /// <summary>Pauses or resumes a schedule whose model the caller may use.</summary>
    public static async Task<BatchScheduleSnapshot> PauseAsync(
        string schedule,
        bool paused,
        HttpContext context
    )
    {
        var (grain, found) = await FindAsync(schedule, context);
        if (!paused)
            await Submissions.RequireScopeAsync(context, ResourceUses.Of(found.Spec.Batch));

        return await grain.PauseAsync(paused, context.RequestAborted);
    }

    private static async Task<IResult> RunAsync(string schedule, HttpContext context) =>
        JsonResults.Of(
            await FireAsync(schedule, QueryReading.Text(context.Request, "commandId"), context),
            StatusCodes.Status202Accepted
        );

    /// <summary>Fires a schedule now, if the caller may use its model and write its output.</summary>
    public static async Task<ScheduleFiring> FireAsync(
        string schedule,
        string? commandId,
        HttpContext context
    )
    {
        var command = CommandIds.Take(commandId);
        var (grain, found) = await FindAsync(schedule, context);
        await Submissions.RequireScopeAsync(context, ResourceUses.Of(found.Spec.Batch));

        return await grain.RunAsync(command, context.RequestAborted);
    }

    private static async Task<NoContent> DeleteAsync(string schedule, HttpContext context)
    {
        var grain = Grain(schedule, context);
        if (await grain.GetAsync(context.RequestAborted) is { } known)
            Caller.RequireModel(context, known.Spec.Batch.Model);
        await DeletionEndpoints.DeleteIfExistsAsync(context, new(DeletionKinds.Schedule, schedule));
        return TypedResults.NoContent();
    }

    private static async Task<BatchScheduleSpec> ReadAsync(HttpContext context)
    {
        var text = await DocumentText.ReadAsync(context, "schedule");
        if (!ScheduleDocument.TryParse(text, out var spec, out var errors))
            throw DocumentError.ToException("schedule", errors);
        Caller.RequireModel(context, spec.Batch.Model);
        return spec;
    }

    /// <summary>Validates the job when the schedule is saved, so that the user sees errors that would otherwise occur unattended.</summary>
    private static async Task RequireRunnableAsync(
        BatchScoringRequest request,
        ScoringPlanner planner,
        HttpContext context
    ) =>
        await planner.PlanAsync(
            context.Grains,
            request,
            known: null,
            Caller.Name(context),
            context.RequestAborted
        );

    private static SchedulePreview Preview(
        string name,
        BatchScheduleSpec spec,
        DateTimeOffset now,
        HttpContext context
    )
    {
        var count = QueryReading.Integer(context.Request, "count", DefaultPreview, 1, MaxPreview);
        if (!ScheduleTimes.TryCreate(name, Timetable.Of(spec), out var times, out var problem))
            throw RequestException.Invalid(problem);
        return new SchedulePreview { Spec = spec, Next = [.. times.Next(now, count)] };
    }

    private static IBatchScheduleGrain Grain(string schedule, HttpContext context) =>
        context.Grain<IBatchScheduleGrain>(QueryReading.Name(schedule, "schedule"));

    private static async Task<(IBatchScheduleGrain Grain, BatchScheduleSnapshot Found)> FindAsync(
        string schedule,
        HttpContext context
    )
    {
        var grain = Grain(schedule, context);
        var found = await grain.GetAsync(context.RequestAborted)
            ?? throw new NotFoundException($"Schedule '{schedule}' was not found.");
        Caller.RequireModel(context, found.Spec.Batch.Model);
        return (grain, found);
    }
}
