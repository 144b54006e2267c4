using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Deletion;

/// <summary>Deletes resources of every kind, and manages the trash.</summary>
internal static class DeletionEndpoints
{
    public const string DryRunHelp = "true only reports what would be deleted.";
    public const string ConfirmHelp =
        "The confirmation of a dry run. If something else would be deleted now, the request gets 409.";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var api = routes
            .MapGroup("/api/v1")
            .InArea("Deletion")
            .Needs(OperationAccess.DeleteOrRestore)
            .ChecksProject();
        api.MapDelete("/resources/{kind}/{name}", DeleteAsync)
            .Audited("resource.delete", "resource", "name")
            .WithSummary(
                "Move a resource of any kind, or a version of a model or dataset, to the trash"
            )
            .WithName("deleteResource")
            .TakesQuery("dryRun", DryRunHelp, JsonSchemaType.Boolean)
            .TakesQuery(
                "force",
                "true deletes the resource even if it is in use or pinned.",
                JsonSchemaType.Boolean
            )
            .TakesQuery("purge", "true deletes the resource permanently.", JsonSchemaType.Boolean)
            .TakesQuery("confirm", ConfirmHelp, JsonSchemaType.String);
        api.MapGet("/trash", (Delegate)ListAsync)
            .Needs(OperationAccess.ReadTrash)
            .FiltersByProject()
            .WithSummary("List the trash, newest first")
            .WithName("listTrash");
        api.MapPost("/trash/{kind}/{name}/restore", RestoreAsync)
            .Audited("resource.restore", "resource", "name")
            .WithSummary("Restore a resource from the trash")
            .WithName("restoreResource")
            .TakesNoBody();
        api.MapDelete("/trash/{kind}/{name}", PurgeFromTrashAsync)
            .Audited("resource.purge", "resource", "name")
            .WithSummary("Permanently delete a resource that is in the trash")
            .WithName("purgeResource")
            .TakesQuery("dryRun", DryRunHelp, JsonSchemaType.Boolean)
            .TakesQuery("confirm", ConfirmHelp, JsonSchemaType.String);
        RetentionEndpoints.Map(api);
    }

    public static IDeletions Service(HttpContext context) =>
        context.RequestServices.GetRequiredService<IDeletions>();

    public static async Task<DeletionResult> ExecuteAsync(
        HttpContext context,
        ResourceRef resource,
        DeleteOptions options
    )
    {
        var result = await Service(context)
            .DeleteAsync(resource, options, Caller.Name(context), context.RequestAborted);
        if (options.DryRun)
        {
            AuditTrail.AddDetail(context, "dry run, nothing was deleted");
            return result;
        }

        // Other silos are notified, but the caller's next request must not find the old route here.
        if (resource.Kind == DeletionKinds.Model)
            context
                .RequestServices.GetRequiredService<ModelRoutes>()
                .Invalidate(resource.Whole().Name);

        AuditTrail.AddDetail(
            context,
            $"{(options.Force ? "forced; " : "")}{(result.PurgeAt is null ? "purged" : "moved to the trash")}: {result.Count}"
        );
        return result;
    }

    /// <summary>Serves the delete route of one kind. Deleting what does not exist succeeds, so that retries are safe.</summary>
    /// <param name="context">The request, whose access has been checked.</param>
    /// <param name="resource">The resource.</param>
    public static async Task DeleteIfExistsAsync(HttpContext context, ResourceRef resource)
    {
        RejectOptions(context, resource);

        try
        {
            await ExecuteAsync(context, resource, new());
        }
        catch (NotFoundException)
        {
            AuditTrail.AddDetail(context, "not found, nothing was deleted");
        }
    }

    /// <summary>Rejects the options that the delete route of one kind would ignore.</summary>
    public static void RejectOptions(HttpContext context, ResourceRef resource)
    {
        if (
            Array.Find(
                ["dryRun", "force", "purge", "confirm"],
                context.Request.Query.ContainsKey
            ) is
            { } key
        )
            throw RequestException.Invalid(
                $"{key}: this route has no such option. Use DELETE /api/v1/resources/{resource.Key()}."
            );
    }

    /// <summary>Rejects other query parameters and missing values, so that a misspelled dry run deletes nothing.</summary>
    public static void RequireOnly(HttpContext context, params string[] keys)
    {
        foreach (var (key, value) in context.Request.Query)
        {
            if (!keys.Contains(key, StringComparer.OrdinalIgnoreCase))
                throw RequestException.Invalid(
                    $"Unknown query parameter '{key}': expected {string.Join(", ", keys.DefaultIfEmpty("none"))}."
                );

            if (!key.Equals("confirm", StringComparison.OrdinalIgnoreCase))
                QueryReading.Flag(key, value.ToString());
        }
    }

    /// <summary>Returns the request's confirmation; null if it has none. An empty one matches no dry run.</summary>
    public static string? ConfirmationOf(HttpContext context) => context.Request.Query["confirm"];

    public static async Task<IReadOnlyList<TrashEntry>> ListAsync(HttpContext context) =>
        [
            .. (await Service(context).ListTrashAsync(context.RequestAborted)).Where(entry =>
                entry.DeletedWith is null
                && DeletionAccess.May(context, Permission.Read, entry.Resource)
            ),
        ];

    public static async Task<DeletionResult> RestoreAsync(
        string kind,
        string name,
        HttpContext context
    )
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        var result = await Service(context)
            .RestoreAsync(resource, Caller.Name(context), context.RequestAborted);
        if (resource.Kind == DeletionKinds.Model)
            context
                .RequestServices.GetRequiredService<ModelRoutes>()
                .Invalidate(resource.Whole().Name);

        return result;
    }

    private static async Task<DeletionResult> PurgeFromTrashAsync(
        string kind,
        string name,
        HttpContext context
    )
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        RequireOnly(context, "dryRun", "confirm");
        if (!QueryReading.Flag(context.Request, "dryRun"))
            return await Service(context)
                .PurgeAsync(resource, ConfirmationOf(context), context.RequestAborted);

        AuditTrail.AddDetail(context, "dry run, nothing was deleted");
        return await Service(context).PreviewPurgeAsync(resource, context.RequestAborted);
    }

    private static async Task<DeletionResult> DeleteAsync(
        string kind,
        string name,
        HttpContext context
    )
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        RequireOnly(context, "dryRun", "force", "purge", "confirm");
        return await ExecuteAsync(
            context,
            resource,
            new()
            {
                DryRun = QueryReading.Flag(context.Request, "dryRun"),
                Force = QueryReading.Flag(context.Request, "force"),
                Purge = QueryReading.Flag(context.Request, "purge"),
                Confirmation = ConfirmationOf(context),
            }
        );
    }
}
