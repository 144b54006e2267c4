using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Maintenance;

/// <summary>The pages of storage use and retention policies.</summary>
internal static class StoragePages
{
    private const string ResourcesPerProject = "10";

    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/storage", context => ShowAsync(context))
            .Needs(OperationAccess.ReadStorage)
            .FiltersByProject();
        pages.MapAction("/retention", OperationAccess.DeleteOrRestore, RetentionForms.Set);
        pages.MapAction(
            "/retention/remove",
            OperationAccess.DeleteOrRestore,
            RetentionForms.Remove
        );
        pages.MapAction("/retention/apply", OperationAccess.ApplyRetention, RetentionForms.Apply);
    }

    private static async Task ShowAsync(HttpContext context) =>
        await Page.WriteAsync<StorageView>(
            context,
            new()
            {
                [nameof(StorageView.Usage)] = await ApiCalls.SendAsync<StorageUsage>(
                    context,
                    new("GET", "storage") { Query = [("limit", ResourcesPerProject)] }
                ),
                [nameof(StorageView.Settings)] = await RetentionEndpoints.ListAsync(context),
            }
        );
}
