using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Work;

internal static class WorkPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/work", context => Page.WriteAsync<WorkList>(context))
            .Needs(OperationAccess.ReadTasks)
            .FiltersByProject();
        pages
            .MapGet("/work/{id}", (string id, HttpContext context) =>
                Page.WriteAsync<WorkView>(context, new() { ["Id"] = id })
            )
            .Needs(OperationAccess.ReadTasks)
            .On(ResourceKind.Task, "id");
        foreach (var change in Enum.GetValues<WorkChange>())
            MapChange(pages, change);
    }

    private static void MapChange(RouteGroupBuilder pages, WorkChange change)
    {
        var name = change.ToString().ToLowerInvariant();
        pages
            .MapGet($"/work/{{id}}/{name}", (string id, HttpContext context) =>
                Page.WriteAsync<ChangeWork>(context, new() { ["Id"] = id, ["Change"] = change })
            )
            .Needs(OperationAccess.ControlTask)
            .On(ResourceKind.Task, "id");
        pages
            .MapPost(
                $"/work/{{id}}/{name}",
                async (string id, WorkReader reader, HttpContext context) =>
                {
                    await ConsoleForm.ReadAsync(context);
                    var work = await reader.FindAsync(
                        Caller.Of(context),
                        id,
                        context.RequestAborted
                    );
                    await reader.ChangeAsync(work.Id, change, context.RequestAborted);
                    AuditTrail.AddDetail(context, "from the console");
                    Page.SeeOther(context, $"{ConsoleEndpoints.Root}/work/{work.Id}");
                }
            )
            .Needs(OperationAccess.ControlTask)
            .On(ResourceKind.Task, "id")
            .Audited($"work.{name}", "work", "id");
    }
}
