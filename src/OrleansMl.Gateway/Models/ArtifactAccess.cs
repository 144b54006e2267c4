using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Trust;

namespace OrleansMl.Gateway.Models;

/// <summary>Limits downloads by hash to the files of resources that the caller may read.</summary>
internal static class ArtifactAccess
{
    /// <exception cref="NotFoundException">No readable resource references the artifact, whether or not it is stored.</exception>
    public static async Task RequireAsync(ArtifactId artifact, HttpContext context)
    {
        if (Caller.Policy(context).CoversCluster(Caller.Of(context).Grant, Permission.Read))
            return;

        var owners = await context
            .RequestServices.GetRequiredService<IArtifactReferences>()
            .FindOwnersAsync(artifact, context.RequestAborted);
        if (!owners.Any(owner => MayRead(owner, context)))
            throw new NotFoundException(
                $"Artifact {artifact} was not found among the files of the caller's projects."
            );
    }

    // A task's inputs (work/ID/inputs) do not count, because a client can name any hash as an input.
    private static bool MayRead(string owner, HttpContext context) =>
        owner.Split('/') is [var type, var name]
        && KindOf(type) is { } kind
        && Caller.May(context, Permission.Read, kind, name);

    private static ResourceKind? KindOf(string type) =>
        type switch
        {
            "dataset" => ResourceKind.Dataset,
            "model" => ResourceKind.Model,
            "run" or "job" or "work" => ResourceKind.Task,
            "federated" => ResourceKind.FederatedJob,
            _ => null,
        };
}
