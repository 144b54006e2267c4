using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway;

/// <summary>The cluster's status.</summary>
internal static class OperationsEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapGet("/api/v1/status", async (ClusterStatusReader reader, HttpContext context) =>
                await reader.ReadAsync(Caller.Of(context).Grant, context.RequestAborted)
            )
            .Needs(Permission.Read)
            .FiltersByProject()
            .InArea("Cluster")
            .WithSummary("Show the cluster's status: silos, slots, queue and counts");
        routes
            .MapPost(
                "/api/v1/upgrade/finish",
                async (ClusterStatusReader reader, HttpContext context) =>
                {
                    await reader.FinishUpgradeAsync(context.RequestAborted);
                    return await reader.ReadAsync(Caller.Of(context).Grant, context.RequestAborted);
                }
            )
            .Needs(Permission.Administer)
            .ClusterWide()
            .Audited("cluster.upgrade.finish", "cluster")
            .InArea("Cluster")
            .WithSummary("Finish an upgrade; silos of the previous release can no longer start")
            .TakesNoBody();
        routes
            .MapGet("/api/v1/gateways", (ClusterStatusReader reader) => reader.ReadGateways())
            .Needs(Permission.Predict | Permission.Read)
            .FiltersByProject()
            .InArea("Cluster")
            .WithSummary(
                "List the gateways that currently accept requests, for client-side discovery"
            );
    }
}
