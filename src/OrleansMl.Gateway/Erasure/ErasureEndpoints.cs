using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Erasure;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Erasure;

namespace OrleansMl.Gateway.Erasure;

/// <summary>The routes of erasures. Receipts reveal which data exists, so only administrators may read them.</summary>
internal static class ErasureEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var erasures = routes
            .MapGroup("/api/v1/erasures")
            .InArea("Erasure")
            .Needs(OperationAccess.Erase)
            .On(ResourceKind.Task, "id");

        erasures
            .MapPost("/", SubmitAsync)
            .ChecksProject()
            .Audited("erasure.submit", "erasure")
            .WithSummary(
                "Erase values, or apply an earlier erasure again, as a task with the erasure's ID"
            )
            .WithName("submitErasure")
            .Accepts<ErasureRequest>("application/json")
            .Produces<ErasureReceipt>(StatusCodes.Status202Accepted);
        erasures
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List the keyed hashes of all erasures, oldest first")
            .WithName("listErasures");
        erasures
            .MapGet("/{id}", GetAsync)
            .WithSummary("Show an erasure's receipt")
            .WithName("getErasure");
        erasures
            .MapDelete("/{id}", RevokeAsync)
            .Audited("erasure.revoke", "erasure", "id")
            .WithSummary(
                "Delete an erasure's hashes and receipts, so that its values can be stored again"
            )
            .WithName("revokeErasure")
            .Produces(StatusCodes.Status204NoContent);
    }

    private static async Task<IResult> SubmitAsync(
        [FromServices] Erasures erasures,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<ErasureRequest>(context);
        Require(context, ErasureAccess.ProjectOf(request));

        var receipt = await erasures.SubmitAsync(
            request,
            Caller.Name(context),
            context.RequestAborted
        );
        AuditTrail.AddDetail(
            context,
            ErasureAccess.Describe(request, receipt),
            $"erasure/{receipt.Id}"
        );
        context.Response.Headers.Location = $"/api/v1/erasures/{receipt.Id}";
        return JsonResults.Of(receipt, StatusCodes.Status202Accepted);
    }

    private static async Task<List<ErasureRecord>> ListAsync(
        [FromServices] IErasureStore store,
        HttpContext context
    )
    {
        var erasures = await store.ListAsync(context.RequestAborted);
        return
        [
            .. erasures
                .Select(erasure => erasure.Record)
                .Where(record =>
                    ErasureAccess.FindDenial(Caller.Of(context).Grant, record.Project) is null
                )
                .DistinctBy(record => (record.Id, record.Project, record.Hashes[0])),
        ];
    }

    private static async Task<ErasureReceipt> GetAsync(
        string id,
        [FromServices] IErasureStore store,
        [FromServices] Erasures erasures,
        HttpContext context
    )
    {
        var (record, state) = await FindAsync(id, store, context);
        return await erasures.GetReceiptAsync(id, record, state.Receipt, context.RequestAborted);
    }

    private static async Task<IResult> RevokeAsync(
        string id,
        [FromServices] IErasureStore store,
        HttpContext context
    )
    {
        var (record, _) = await FindAsync(id, store, context);
        if (
            await context.Grain<IWorkGrain>(id).GetAsync(context.RequestAborted) is
            { Phase: < WorkPhase.Succeeded }
        )
            throw new ConflictException(
                $"Erasure '{id}' is still running. Cancel it first: oml task cancel {id}"
            );

        await store.DeleteAsync(record, context.RequestAborted);
        return Results.NoContent();
    }

    private static async Task<(ErasureRecord Record, ErasureState State)> FindAsync(
        string id,
        IErasureStore store,
        HttpContext context
    )
    {
        var erasure = await store.FindAsync(
            QueryReading.Name(id, "erasure"),
            context.RequestAborted
        ) ?? throw new NotFoundException($"Erasure '{id}' was not found.");
        Require(context, erasure.Record.Project);
        return erasure;
    }

    private static void Require(HttpContext context, string? project)
    {
        if (ErasureAccess.FindDenial(Caller.Of(context).Grant, project) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }
}
