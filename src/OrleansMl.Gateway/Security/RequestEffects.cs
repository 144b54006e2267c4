using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Effects;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Effects;

namespace OrleansMl.Gateway.Security;

/// <summary>Finds the effects of a request's change, without the details of dependents that its caller may not read.</summary>
internal static class RequestEffects
{
    public static async Task<IReadOnlyList<ChangeEffect>?> FindEffectsAsync(
        this HttpContext context,
        ResourceChange change
    ) =>
        context.RequestServices.GetService<IChangeEffects>() is { } effects
            ? await effects.FindAsync(
                change with
                {
                    MayRead = (kind, name) => Caller.May(context, Permission.Read, kind, name),
                },
                context.RequestAborted
            )
            : null;

    public static async Task<ChangePreview> PreviewAsync(
        this HttpContext context,
        ResourceChange change
    ) => new() { Effects = await context.FindEffectsAsync(change) ?? [] };

    /// <summary>Adds the effects of a version that the request registered.</summary>
    public static async Task<ModelVersionSnapshot> WithEffectsAsync(
        this HttpContext context,
        ModelVersionSnapshot version
    ) =>
        version with
        {
            Effects = await context.FindEffectsAsync(
                new ModelChange(version.Id.Name, version.Id.Version)
            ),
        };
}
