using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Gateway;

/// <summary>The cluster's status.</summary>
internal static class OperationsEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapGet(
                "/api/v1/status",
                async (ClusterStatusReader reader, HttpContext context) =>
                    For(Caller.Of(context), await reader.ReadAsync(context.RequestAborted))
            )
            .Needs(Permission.Read)
            .InArea("Cluster")
            .WithSummary("Show the cluster's status: silos, slots, queue and counts");
        routes
            .MapPost(
                "/api/v1/upgrade/finish",
                async (ClusterStatusReader reader, HttpContext context) =>
                {
                    await reader.FinishUpgradeAsync(context.RequestAborted);
                    return For(Caller.Of(context), await reader.ReadAsync(context.RequestAborted));
                }
            )
            .Needs(Permission.Administer)
            .Audited("cluster.upgrade.finish", "cluster")
            .InArea("Cluster")
            .WithSummary("Finish an upgrade; silos of the previous release can no longer start")
            .TakesNoBody();
        routes
            .MapGet("/api/v1/gateways", (ClusterStatusReader reader) => reader.ReadGateways())
            .Needs(Permission.Predict | Permission.Read)
            .InArea("Cluster")
            .WithSummary(
                "List the gateways that currently accept requests, for client-side discovery"
            );
    }

    // The pool knows runs by their ids alone, not by their models.
    private static ClusterStatus For(Caller caller, ClusterStatus status) =>
        caller.Models.All
            ? status
            : status with
            {
                Pool = status.Pool with
                {
                    Slots = [.. status.Pool.Slots.Select(slot => slot with { Run = null })],
                    Queue = [],
                },
            };
}
