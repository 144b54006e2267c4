using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Federated;

internal static class FederatedPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapGet("/federated", context => Page.WriteAsync<JobList>(context)).FiltersByProject();
        pages
            .MapGet("/federated/{job}", (string job, HttpContext context) =>
                Page.WriteAsync<JobView>(context, new() { ["Job"] = job })
            )
            .Needs(OperationAccess.ReadFederatedJob)
            .On(ResourceKind.FederatedJob, "job");
        pages.MapAction(
            "/new-federated-job",
            OperationAccess.ControlFederatedJob,
            FederatedForms.StartAsync
        );
        pages.MapAction("/enroll-devices", OperationAccess.EnrollDevices, FederatedForms.Enroll);
        foreach (var command in Enum.GetValues<FederatedJobAction>())
            MapCommand(pages, command);
    }

    private static void MapCommand(RouteGroupBuilder pages, FederatedJobAction command)
    {
        var name = command.ToString().ToLowerInvariant();
        pages
            .MapGet($"/federated/{{job}}/{name}", (string job, HttpContext context) =>
                Page.WriteAsync<ChangeJob>(context, new() { ["Job"] = job, ["Command"] = command })
            )
            .Needs(OperationAccess.ControlFederatedJob)
            .On(ResourceKind.FederatedJob, "job");
        pages
            .MapPost(
                $"/federated/{{job}}/{name}",
                (string job, FederatedReader jobs, HttpContext context) =>
                    ChangeAsync(job, command, jobs, context)
            )
            .Needs(OperationAccess.ControlFederatedJob)
            .On(ResourceKind.FederatedJob, "job")
            .Audited($"federated.{name}", "federated-job", "job");
    }

    private static async Task ChangeAsync(
        string name,
        FederatedJobAction command,
        FederatedReader jobs,
        HttpContext context
    )
    {
        await ConsoleForm.ReadAsync(context);
        var job = await jobs.FindAsync(Caller.Of(context), name, context.RequestAborted);
        await jobs.ChangeAsync(job.Spec.Name, command, context.RequestAborted);
        AuditTrail.AddDetail(context, "from the console");
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/federated/{job.Spec.Name}");
    }
}
