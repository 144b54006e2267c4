using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Training;

internal static class RunPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapGet("/runs", context => Page.WriteAsync<RunList>(context)).FiltersByProject();
        pages
            .MapGet("/runs/{id}", (string id, HttpContext context) => Show<RunView>(id, context))
            .Needs(OperationAccess.ReadRun)
            .On(ResourceKind.Task, "id");
        pages
            .MapGet("/runs/{id}/cancel", (string id, HttpContext context) =>
                Show<CancelRun>(id, context)
            )
            .Needs(OperationAccess.ControlRun)
            .On(ResourceKind.Task, "id");
        pages
            .MapPost("/runs/{id}/cancel", CancelAsync)
            .Needs(OperationAccess.ControlRun)
            .On(ResourceKind.Task, "id")
            .Audited("run.cancel", "run", "id");
        pages
            .MapPost("/runs/{id}/resume", ResumeAsync)
            .Needs(OperationAccess.ControlRun)
            .On(ResourceKind.Task, "id")
            .Audited("run.resume", "run", "id");
    }

    private static Task Show<TPage>(string id, HttpContext context)
        where TPage : Microsoft.AspNetCore.Components.IComponent =>
        Page.WriteAsync<TPage>(context, new() { ["Id"] = id });

    private static async Task ResumeAsync(string id, RunReader runs, HttpContext context)
    {
        await ConsoleForm.ReadAsync(context);
        var run = await runs.FindAsync(Caller.Of(context), id, context.RequestAborted);
        try
        {
            await runs.ResumeAsync(run.Id, context.RequestAborted);
            AuditTrail.AddDetail(context, "from the console");
        }
        catch (ConflictException)
        {
            // The second click of a double click finds the run already queued.
            if ((await runs.ReadAsync(id, context.RequestAborted)).EndedAt is not null)
                throw;
            AuditTrail.AddDetail(context, "from the console; the run had not ended");
        }

        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/runs/{run.Id}");
    }

    private static async Task CancelAsync(string id, RunReader runs, HttpContext context)
    {
        await ConsoleForm.ReadAsync(context);
        var run = await runs.FindAsync(Caller.Of(context), id, context.RequestAborted);
        await runs.CancelAsync(run.Id, context.RequestAborted);
        AuditTrail.AddDetail(context, "from the console");
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/runs/{run.Id}");
    }
}
