using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Deletion;

/// <summary>The trash, and the pages that confirm a deletion.</summary>
internal static class TrashPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapGet("/trash", ListAsync).Needs(OperationAccess.ReadTrash).FiltersByProject();

        var one = pages
            .MapGroup("/trash/{kind}/{name}")
            .Needs(OperationAccess.DeleteOrRestore)
            .ChecksProject();
        one.MapGet("/delete", ConfirmAsync);
        MapChange(one, "delete", DeleteAsync);
        MapChange(one, "restore", (kind, name, _, context) =>
            DeletionEndpoints.RestoreAsync(kind, name, context)
        );
        MapChange(one, "purge", (kind, name, _, context) =>
            DeletionEndpoints.PurgeAsync(kind, name, context)
        );
    }

    private static async Task ListAsync(HttpContext context) =>
        await Page.WriteAsync<TrashList>(
            context,
            new() { [nameof(TrashList.Entries)] = await DeletionEndpoints.ListAsync(context) }
        );

    private static async Task ConfirmAsync(string kind, string name, HttpContext context)
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        var plan = await DeletionEndpoints.ExecuteAsync(context, resource, new() { DryRun = true });
        await WriteAsync(context, $"Delete {resource}?", plan);
    }

    private static async Task<DeletionResult> DeleteAsync(
        string kind,
        string name,
        IFormCollection form,
        HttpContext context
    ) =>
        await DeletionEndpoints.ExecuteAsync(
            context,
            await DeletionAccess.RequireAsync(context, kind, name),
            new() { Force = form["force"] == "true", Purge = form["purge"] == "true" }
        );

    // The result is shown instead of a redirect, because its notes can need attention.
    private static void MapChange(
        RouteGroupBuilder one,
        string verb,
        Func<string, string, IFormCollection, HttpContext, Task<DeletionResult>> change
    ) =>
        one.MapPost($"/{verb}", async (string kind, string name, HttpContext context) =>
            {
                var result = await change(
                    kind,
                    name,
                    await ConsoleForm.ReadAsync(context),
                    context
                );
                AuditTrail.AddDetail(context, "from the console");
                await WriteAsync(context, $"The {new ResourceRef(kind, name)} was {verb}d", result);
            })
            .Audited($"resource.{verb}", "resource", "name");

    private static Task WriteAsync(HttpContext context, string title, DeletionResult result) =>
        Page.WriteAsync<DeletionView>(
            context,
            new() { [nameof(DeletionView.Title)] = title, [nameof(DeletionView.Result)] = result }
        );
}
