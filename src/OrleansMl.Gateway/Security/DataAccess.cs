using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Security;

/// <summary>Authorizes reading data that the route does not name, by the caller's roles and by the models that the data belongs to.</summary>
internal static class DataAccess
{
    /// <exception cref="RequestException">The caller may not read the dataset: 403.</exception>
    public static Task RequireDatasetAsync(HttpContext context, string name)
    {
        Caller.Require(context, Permission.Read, ResourceKind.Dataset, name);
        return RequireCopyAsync(context, name);
    }

    /// <summary>Requires that the caller may see rows that were copied from a dataset, on which it needs no role.</summary>
    /// <exception cref="RequestException">The rows belong to a model, and the caller may not read its data: 403.</exception>
    public static async Task RequireCopyAsync(HttpContext context, string dataset)
    {
        if (await DenialAsync(context, ResourceKind.Dataset, dataset) is { } denial)
            throw RequestException.InsufficientScope(denial);
    }

    /// <summary>Checks whether the caller may read the values of a dataset or feature view.</summary>
    public static async Task<bool> MayReadAsync(
        HttpContext context,
        ResourceKind kind,
        string name
    ) =>
        Caller.May(context, Permission.Read, kind, name)
        && await DenialAsync(context, kind, name) is null;

    /// <summary>Returns the names of a kind that the caller may read; null if that is every name.</summary>
    public static Task<NameFilter?> VisibleAsync(HttpContext context, ResourceKind kind) =>
        context
            .RequestServices.GetRequiredService<ModelScopeGuard>()
            .VisibleAsync(Caller.Of(context).Grant, kind, context.RequestAborted);

    private static Task<string?> DenialAsync(HttpContext context, ResourceKind kind, string name) =>
        context
            .RequestServices.GetRequiredService<ModelScopeGuard>()
            .ReadDenialAsync(Caller.Of(context).Grant, kind, name, context.RequestAborted);
}
