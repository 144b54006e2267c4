using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Flows;

internal static class FlowPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/flows", context => Page.WriteAsync<FlowList>(context))
            .Needs(OperationAccess.ReadFlows)
            .FiltersByProject();
        pages
            .MapGet("/flows/{flow}", (string flow, HttpContext context) =>
                Page.WriteAsync<FlowView>(context, new() { [nameof(FlowView.Flow)] = flow })
            )
            .Needs(OperationAccess.ReadFlows)
            .On(ResourceKind.Flow, "flow");
        MapChange(pages, "run", OperationAccess.RunFlow, (reader, flow, form, stop) =>
            reader.RunAsync(flow, CommandIds.Take(form["commandId"]), stop)
        );
        MapChange(pages, "pause", OperationAccess.ControlFlow, (reader, flow, _, stop) =>
            reader.PauseAsync(flow, paused: true, stop)
        );
        MapChange(pages, "resume", OperationAccess.ControlFlow, (reader, flow, _, stop) =>
            reader.PauseAsync(flow, paused: false, stop)
        );
    }

    private static void MapChange(
        RouteGroupBuilder pages,
        string name,
        AccessRequirement requirement,
        Func<FlowReader, string, IFormCollection, CancellationToken, Task> change
    ) =>
        pages
            .MapPost(
                $"/flows/{{flow}}/{name}",
                async (string flow, FlowReader reader, HttpContext context) =>
                {
                    var form = await ConsoleForm.ReadAsync(context);
                    await change(reader, flow, form, context.RequestAborted);
                    AuditTrail.AddDetail(context, "from the console");
                    Page.SeeOther(context, $"{ConsoleEndpoints.Root}/flows/{flow}");
                }
            )
            .Needs(requirement)
            .On(ResourceKind.Flow, "flow")
            .Audited($"flow.{name}", "flow", "flow");
}
