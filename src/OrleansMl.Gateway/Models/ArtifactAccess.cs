using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Models;

/// <summary>Limits downloads by hash to the files of resources that the caller may read.</summary>
internal static class ArtifactAccess
{
    /// <exception cref="NotFoundException">No readable resource references the artifact, whether or not it is stored.</exception>
    public static async Task RequireAsync(ArtifactId artifact, HttpContext context)
    {
        var privateDatasets = context.RequestServices.GetRequiredService<PrivateDatasets>();
        var readsAll = Caller
            .Policy(context)
            .CoversCluster(Caller.Of(context).Grant, Permission.Read);
        // An unreferenced file may be the upload or a deleted version of a private dataset.
        if (readsAll && !await privateDatasets.AnyAsync(context.RequestAborted))
            return;

        var owners = await context
            .RequestServices.GetRequiredService<IArtifactReferences>()
            .FindOwnersAsync(artifact, context.RequestAborted);
        var isReadable = owners.Any(owner =>
            readsAll ? !IsTaskInput(owner) : MayRead(owner, context)
        );
        if (isReadable && !readsAll)
            isReadable = !await IsSharedReferenceAsync(artifact, owners, context);

        if (!isReadable || await IsPrivateAsync(owners, privateDatasets, context.RequestAborted))
            throw new NotFoundException(
                $"Artifact {artifact} was not found in the projects that you can read."
            );
    }

    // Sharing a model does not share its training data, which a bundle's drift reference describes.
    private static async Task<bool> IsSharedReferenceAsync(
        ArtifactId artifact,
        IEnumerable<string> owners,
        HttpContext context
    )
    {
        foreach (var owner in owners.Where(owner => MayRead(owner, context)))
        {
            if (
                owner.Split('/') is not ["model", var id]
                || Caller.May(context, Permission.Read, ResourceKind.Model, id, ownerOnly: true)
            )
                return false;

            var version = await context
                .Grain<IModelVersionGrain>(id)
                .GetAsync(context.RequestAborted);
            if (version is not null && version.Lineage.Bundle?.Reference != artifact)
                return false;
        }

        return true;
    }

    private static async Task<bool> IsPrivateAsync(
        IEnumerable<string> owners,
        PrivateDatasets privateDatasets,
        CancellationToken cancellationToken
    )
    {
        foreach (var owner in owners.Select(owner => owner.Split('@')[0]).Distinct())
        {
            if (
                owner.Split('/') is ["dataset", var name]
                && await privateDatasets.ContainsAsync(name, cancellationToken)
            )
                return true;
        }
        return false;
    }

    private static bool IsTaskInput(string owner) =>
        owner.Split('/') is ["work", _, _] or ["code", ..];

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
