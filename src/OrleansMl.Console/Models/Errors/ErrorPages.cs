using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Models.Errors;

/// <summary>The page with the rows behind a confusion matrix.</summary>
internal static class ErrorPages
{
    // Like the API's predictions for a dataset, it needs the permissions to predict and to read the rows.
    public static void Map(RouteGroupBuilder pages) =>
        pages
            .MapGet(
                "/models/{model}/versions/{version:int}/errors",
                (string model, int version, HttpContext context) =>
                    Page.WriteAsync<MisclassifiedRows>(
                        context,
                        new()
                        {
                            [nameof(MisclassifiedRows.Id)] = new ModelVersionId(model, version),
                        },
                        hasEmbeddedImages: true
                    )
            )
            .Needs(OperationAccess.Predict);

    /// <summary>Returns the page's address for a version; null if the viewer may not open it.</summary>
    public static string? AddressOf(HttpContext context, ModelVersionSnapshot version) =>
        version.Lineage.Dataset is { } dataset
        && Caller.May(context, OperationAccess.Predict.Any, ResourceKind.Model, version.Id.Name)
        && Caller.May(context, Permission.Read, ResourceKind.Dataset, dataset.Name)
            ? $"models/{version.Id.Name}/versions/{version.Id.Version}/errors"
            : null;
}
