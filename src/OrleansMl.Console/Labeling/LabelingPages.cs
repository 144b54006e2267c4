using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts.Labeling.Manual;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Routes;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Console.Labeling;

/// <summary>The pages of labelings, and the routes that their script calls, because the API does not accept the console's cookie.</summary>
internal static class LabelingPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages
            .MapGet("/labelings", context => Page.WriteAsync<LabelingList>(context))
            .FiltersByProject();

        var one = pages.MapGroup("/labelings/{labeling}").On(ResourceKind.Labeling, "labeling");
        one.MapGet("", (string labeling, HttpContext context) =>
            Page.WriteAsync<LabelingView>(context, new() { ["Name"] = labeling })
        );
        one.MapGet("/functions", (string labeling, HttpContext context) =>
                Page.WriteAsync<FunctionsView>(context, new() { ["Name"] = labeling })
            )
            .OwnerOnly();
        one.MapPost("/functions", RunFunctionsAsync)
            .Needs(OperationAccess.EditLabeling)
            .Audited("labeling.analyze", "labeling", "labeling");
        one.MapGet(
                "/export",
                (
                    string labeling,
                    IManualLabeling manual,
                    Gateway.Datasets.ExportSlots slots,
                    HttpContext context
                ) => LabelFiles.ExportAsync(labeling, manual, slots, context)
            )
            .OwnerOnly();
        MapLabeling(one.MapGroup("").Needs(OperationAccess.LabelRows));
    }

    private static void MapLabeling(RouteGroupBuilder one)
    {
        one.MapGet("/label", (string labeling, HttpContext context) =>
            Page.WriteAsync<LabelRows>(context, new() { ["Name"] = labeling })
        );
        one.MapGet("/review", (string labeling, HttpContext context) =>
            Page.WriteAsync<LabelRows>(context, new() { ["Name"] = labeling, ["IsReview"] = true })
        );
        one.MapGet(
            "/label/rows",
            async (string labeling, IManualLabeling manual, HttpContext context) =>
                Json(context, await ManualLabelEndpoints.NextAsync(labeling, manual, context))
        );
        one.MapGet(
            "/review/rows",
            async (string labeling, IManualLabeling manual, HttpContext context) =>
                Json(context, await ManualLabelEndpoints.ReviewAsync(labeling, manual, context))
        );
        one.MapPost("/labels", StoreAsync).Audited("labeling.label", "labeling", "labeling");
    }

    private static async Task<IResult> StoreAsync(
        string labeling,
        IManualLabeling manual,
        HttpContext context
    )
    {
        var form = await ConsoleForm.ReadAsync(context);
        var request = DocumentJson.Read<LabelChangeRequest>(
            System.Text.Encoding.UTF8.GetBytes(form["request"].ToString())
        ) ?? throw RequestException.Invalid("request: expected label changes, got null.");
        var receipt = await ManualLabelEndpoints.StoreAsync(labeling, request, manual, context);
        return Json(context, receipt);
    }

    private static async Task RunFunctionsAsync(
        string labeling,
        Labelings labelings,
        LabelingVotes votes,
        HttpContext context
    )
    {
        await ConsoleForm.ReadAsync(context);
        var name = QueryReading.Name(labeling, "labeling");
        var resolved = await labelings.ResolveAsync(name, context.RequestAborted);
        await votes.GetAsync(resolved, progress: null, context.RequestAborted);
        Page.SeeOther(context, $"{ConsoleEndpoints.Root}/labelings/{name}/functions");
    }

    private static IResult Json<T>(HttpContext context, T value)
    {
        context.Response.Headers.CacheControl = "no-cache, no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        return JsonResults.Of(value);
    }
}
