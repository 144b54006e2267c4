using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts.Effects;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.Models;

/// <summary>The dry run of an alias move or a new version.</summary>
internal static class EffectsEndpoint
{
    public static void Map(RouteGroupBuilder models)
    {
        models
            .MapGet("/{model}/versions/{reference}/effects", PreviewVersionAsync)
            .WithSummary(
                "Show how a version affects the model's dependents; the number of the next version is allowed"
            )
            .TakesQuery(
                "alias",
                "Show the effects of moving this alias to the version. Nothing is changed."
            );
        models
            .MapGet("/{model}/aliases/{alias}/removal", PreviewRemovalAsync)
            .WithSummary("Show how removing an alias would affect the model's dependents");
    }

    private static async Task<ChangePreview> PreviewVersionAsync(
        string model,
        string reference,
        HttpContext context
    )
    {
        var snapshot = await ModelEndpoints.FindAsync(model, context);
        var alias = QueryReading.Text(context.Request, "alias") is { } text
            ? ModelEndpoints.AliasName(text)
            : null;
        var next = snapshot.NextVersion();
        var version =
            reference == $"{next}" ? next : VersionReferences.Resolve(snapshot, reference).Version;
        return await context.PreviewAsync(new ModelChange(model, version, alias));
    }

    private static async Task<ChangePreview> PreviewRemovalAsync(
        string model,
        string alias,
        HttpContext context
    )
    {
        await ModelEndpoints.FindAsync(model, context);
        return await context.PreviewAsync(
            new ModelChange(model, Version: null, ModelEndpoints.AliasName(alias))
        );
    }
}
