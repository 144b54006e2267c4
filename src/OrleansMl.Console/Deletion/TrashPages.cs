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
        one.MapGet("/purge", ConfirmPurgeAsync);
        MapChange(one, "purge", PurgeAsync);
    }

    /// <summary>Returns the confirmation of the preview that a form showed. Without one, the form deletes nothing.</summary>
    public static string ConfirmationIn(IFormCollection form, string field = "confirm") =>
        form[field].ToString() is { Length: > 0 } confirmation ? confirmation : "none";

    private static async Task ListAsync(HttpContext context) =>
        await Page.WriteAsync<TrashList>(
            context,
            new() { [nameof(TrashList.Entries)] = await DeletionEndpoints.ListAsync(context) }
        );

    private static async Task ConfirmAsync(string kind, string name, HttpContext context)
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        var plan = await DeletionEndpoints.ExecuteAsync(context, resource, new() { DryRun = true });
        var purge = await DeletionEndpoints.ExecuteAsync(
            context,
            resource,
            new() { DryRun = true, Purge = true }
        );
        await WriteAsync(context, $"Delete {resource}?", plan, purge);
    }

    private static async Task ConfirmPurgeAsync(string kind, string name, HttpContext context)
    {
        var resource = await DeletionAccess.RequireAsync(context, kind, name);
        var plan = await DeletionEndpoints
            .Service(context)
            .PreviewPurgeAsync(resource, context.RequestAborted);
        await WriteAsync(context, $"Purge {resource}?", plan);
    }

    private static async Task<DeletionResult> PurgeAsync(
        string kind,
        string name,
        IFormCollection form,
        HttpContext context
    ) =>
        await DeletionEndpoints
            .Service(context)
            .PurgeAsync(
                await DeletionAccess.RequireAsync(context, kind, name),
                ConfirmationIn(form),
                context.RequestAborted
            );

    private static async Task<DeletionResult> DeleteAsync(
        string kind,
        string name,
        IFormCollection form,
        HttpContext context
    ) =>
        await DeletionEndpoints.ExecuteAsync(
            context,
            await DeletionAccess.RequireAsync(context, kind, name),
            new()
            {
                Force = form["force"] == "true",
                Purge = form["purge"] == "true",
                Confirmation = ConfirmationIn(
                    form,
                    form["purge"] == "true" ? "confirm-purge" : "confirm"
                ),
            }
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

    private static Task WriteAsync(
        HttpContext context,
        string title,
        DeletionResult result,
        DeletionResult? ifPurged = null
    ) =>
        Page.WriteAsync<DeletionView>(
            context,
            new()
            {
                [nameof(DeletionView.Title)] = title,
                [nameof(DeletionView.Result)] = result,
                [nameof(DeletionView.IfPurged)] = ifPurged,
            }
        );
}
