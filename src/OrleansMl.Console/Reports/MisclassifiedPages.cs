using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Reports;

/// <summary>The page with the rows behind a confusion matrix.</summary>
internal static class MisclassifiedPages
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
}
