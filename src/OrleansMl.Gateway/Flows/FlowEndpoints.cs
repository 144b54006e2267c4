using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Schedules;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Flows;

namespace OrleansMl.Gateway.Flows;

/// <summary>Set, check, list, show, pause, run and delete flows. A flow can do anything its steps can, so it requires access to all models.</summary>
internal static class FlowEndpoints
{
    private const int Previewed = 10;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var flows = routes
            .MapGroup("/api/v1/flows")
            .InArea("Flows")
            .Needs(OperationAccess.ReadFlows)
            .On(ResourceKind.Flow, "flow");
        flows
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List flows, newest first")
            .TakesPage();
        flows
            .MapPut("/{flow}", SetAsync)
            .Needs(OperationAccess.ControlFlow)
            .Audited("flow.set", "flow", "flow")
            .WithSummary("Create or replace a flow")
            .TakesQuery(
                "expected",
                "Update the flow only if its current revision equals this value.",
                JsonSchemaType.Integer
            )
            .Accepts<string>("application/json", DocumentText.Types);
        flows
            .MapPost("/check", CheckAsync)
            .FiltersByProject()
            .WithSummary("Validate a flow and show what it would do and when")
            .Accepts<string>("application/json", DocumentText.Types);
        flows
            .MapGet("/{flow}", GetAsync)
            .WithSummary("Show a flow, its triggers and their recent outcomes");
        flows
            .MapPost("/{flow}/pause", (string flow, HttpContext context) =>
                PauseAsync(flow, true, context)
            )
            .Needs(OperationAccess.ControlFlow)
            .Audited("flow.pause", "flow", "flow")
            .WithSummary("Pause a flow")
            .TakesNoBody();
        flows
            .MapPost("/{flow}/resume", (string flow, HttpContext context) =>
                PauseAsync(flow, false, context)
            )
            .Needs(OperationAccess.ControlFlow)
            .Audited("flow.resume", "flow", "flow")
            .WithSummary("Resume a paused flow; runs missed while it was paused are skipped")
            .TakesNoBody();
        flows
            .MapPost("/{flow}/run", RunAsync)
            .Needs(OperationAccess.RunFlow)
            .Audited("flow.run", "flow", "flow")
            .WithSummary("Run a flow now; repeating a ?commandId= returns the same run")
            .TakesCommandId()
            .Accepts<FlowRunRequest>("application/json")
            .Produces<ScheduleFiring>(StatusCodes.Status202Accepted);
        flows
            .MapPost("/{flow}/backfill", BackfillAsync)
            .Needs(OperationAccess.RunFlow)
            .Audited("flow.backfill", "flow", "flow")
            .WithSummary("Backfill a flow over past dataset versions or schedule times")
            .Accepts<FlowBackfill>("application/json")
            .Produces<WorkSnapshot>(StatusCodes.Status202Accepted);
        flows
            .MapDelete("/{flow}", DeleteAsync)
            .Needs(OperationAccess.ControlFlow)
            .Audited("flow.delete", "flow", "flow")
            .WithSummary("Delete a flow; its active runs continue");
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.Flow,
            Caller.Visible(context, ResourceKind.Flow),
            context
        );

    private static async Task<FlowSnapshot> SetAsync(string flow, HttpContext context) =>
        await Grain(flow, context)
            .SetAsync(
                await DocumentText.ReadAsync(context, "flow"),
                Caller.Name(context),
                QueryReading.OptionalInteger(context.Request, "expected", 0, int.MaxValue),
                context.RequestAborted
            );

    private static async Task<FlowCheck> CheckAsync(
        FlowSteps steps,
        TimeProvider time,
        HttpContext context
    )
    {
        var text = await DocumentText.ReadAsync(context, "flow");
        if (!FlowDocument.TryParse(text, out var plan, out var errors))
            throw DocumentError.ToException("flow", errors);
        steps.Require(plan);
        IReadOnlyList<DateTimeOffset> next = [];
        if (plan.Document.Schedule is { } timetable)
        {
            if (!ScheduleTimes.TryCreate("flow", timetable, out var times, out var problem))
                throw RequestException.Invalid($"schedule.{problem}");
            next = [.. times.Next(time.GetUtcNow(), Previewed)];
        }
        return new FlowCheck
        {
            Steps = plan.Steps.ToDictionary(step => step.Name, step => step.Needs),
            Next = next,
            Warnings =
            [
                .. await FindMissingSourcesAsync(plan, context),
                .. steps.FindUnknownResults(plan),
                .. FlowPlaceholders.FindUnresolvable(plan),
            ],
        };
    }

    private static async Task<List<string>> FindMissingSourcesAsync(
        FlowPlan plan,
        HttpContext context
    )
    {
        // Callers must not learn whether a resource exists that they cannot read.
        var sources = plan
            .Document.GetTriggerUses()
            .Where(use =>
                ResourceName.IsValid(use.Name)
                && Caller.May(context, Permission.Read, use.Kind, use.Name)
            );

        List<string> warnings = [];
        foreach (var source in sources)
        {
            if (await IsMissingAsync(source.Kind, source.Name, context))
                warnings.Add(
                    $"triggers: {source.Kind.ToString().ToLowerInvariant()} '{source.Name}' does not exist yet, so it cannot trigger the flow."
                );
        }
        return warnings;
    }

    private static async Task<bool> IsMissingAsync(
        ResourceKind kind,
        string name,
        HttpContext context
    ) =>
        kind switch
        {
            ResourceKind.Dataset => await context
                .Grain<IDatasetGrain>(name)
                .GetAsync(context.RequestAborted)
                is null,
            ResourceKind.Model => await context
                .Grain<IModelGrain>(name)
                .GetAsync(context.RequestAborted)
                is null,
            ResourceKind.Flow => await context
                .Grain<IFlowGrain>(name)
                .GetAsync(context.RequestAborted)
                is null,
            _ => false,
        };

    private static async Task<FlowSnapshot> GetAsync(string flow, HttpContext context) =>
        await Grain(flow, context).GetAsync(context.RequestAborted)
        ?? throw new NotFoundException($"Flow '{flow}' was not found.");

    private static Task<FlowSnapshot> PauseAsync(string flow, bool paused, HttpContext context) =>
        Grain(flow, context).PauseAsync(paused, context.RequestAborted);

    private static async Task<IResult> RunAsync(string flow, HttpContext context)
    {
        var command = CommandIds.Take(QueryReading.Text(context.Request, "commandId"));
        var request = context.Request.ContentLength is > 0
            ? JsonSerializer.Serialize(
                await RequestBodies.ReadJsonAsync<FlowRunRequest>(context),
                ContractsJson.Options
            )
            : null;
        return JsonResults.Of(
            await Grain(flow, context).RunAsync(command, request, context.RequestAborted),
            StatusCodes.Status202Accepted
        );
    }

    private static async Task<IResult> BackfillAsync(string flow, HttpContext context)
    {
        var work = await Grain(flow, context)
            .BackfillAsync(
                await RequestBodies.ReadJsonAsync<FlowBackfill>(context),
                context.RequestAborted
            );
        return JsonResults.Of(
            (await context.Grain<IWorkGrain>(work).GetAsync(context.RequestAborted))!,
            StatusCodes.Status202Accepted
        );
    }

    private static async Task<NoContent> DeleteAsync(string flow, HttpContext context)
    {
        await DeletionEndpoints.DeleteIfExistsAsync(
            context,
            new(DeletionKinds.Flow, QueryReading.Name(flow, "flow"))
        );
        return TypedResults.NoContent();
    }

    private static IFlowGrain Grain(string flow, HttpContext context) =>
        context.Grain<IFlowGrain>(QueryReading.Name(flow, "flow"));
}
