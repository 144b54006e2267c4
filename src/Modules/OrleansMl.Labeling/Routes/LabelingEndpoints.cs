using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Labeling.Documents;

namespace OrleansMl.Labeling.Routes;

/// <summary>Saves, lists, shows and deletes labelings. They are analyzed and applied by tasks.</summary>
internal static class LabelingEndpoints
{
    /// <summary>Creates a group for routes below <c>/api/v1/labelings</c> that name their labeling <c>{labeling}</c>.</summary>
    public static RouteGroupBuilder Group(IEndpointRouteBuilder routes) =>
        routes
            .MapGroup("/api/v1/labelings")
            .InArea("Labeling")
            .Needs(Permission.Read)
            .On(ResourceKind.Labeling, "labeling");

    public static void Map(IEndpointRouteBuilder routes)
    {
        var labelings = Group(routes);
        labelings
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List labelings, newest first")
            .TakesQuery(
                "search",
                "Search terms, matched against a labeling's name, dataset, classes, functions and description."
            )
            .TakesPage()
            .Produces<CatalogPage>();
        labelings
            .MapPut("/{labeling}", SaveAsync)
            .Needs(OperationAccess.EditLabeling)
            .Audited("labeling.save", "labeling", "labeling")
            .WithSummary(
                "Create or update a labeling; to analyze or apply it, submit a 'label-analysis' or 'label' task"
            )
            .Accepts<string>("application/json", DocumentText.Types);
        labelings
            .MapGet("/{labeling}", GetAsync)
            .WithSummary("Show a labeling and the versions of its functions")
            .TakesQuery(
                "version",
                "The version of the labeling. Default: the newest.",
                Microsoft.OpenApi.JsonSchemaType.Integer
            );
        labelings
            .MapDelete("/{labeling}", DeleteAsync)
            .Needs(Permission.Operate)
            .Audited("labeling.delete", "labeling", "labeling")
            .WithSummary("Delete a labeling definition and all of its manual labels");
    }

    private static async Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context)
    {
        var visible = await DataAccess.VisibleAsync(context, ResourceKind.Labeling);
        if (QueryReading.Text(context.Request, "search") is not { } search)
            return await CatalogPages.ReadAsync(catalog, CatalogKinds.Labeling, visible, context);

        var (offset, limit) = QueryReading.Page(context.Request);
        return await CatalogPages.SearchAsync(
            catalog,
            CatalogKinds.Labeling,
            visible,
            search,
            offset,
            limit,
            context.RequestAborted
        );
    }

    private static async Task<LabelingSnapshot> SaveAsync(string labeling, HttpContext context)
    {
        var grain = Grain(labeling, context);
        var text = await DocumentText.ReadAsync(context, "labeling");
        await Submissions.RequireScopeAsync(
            context,
            LabelingDocument.Parse(text).GetUses(labeling)
        );

        return await grain.SaveAsync(text, Caller.Name(context), context.RequestAborted);
    }

    private static async Task<LabelingSnapshot> GetAsync(string labeling, HttpContext context)
    {
        var version = QueryReading.OptionalInteger(context.Request, "version", 1, int.MaxValue);
        return await Grain(labeling, context).GetAsync(version, context.RequestAborted)
            ?? throw new NotFoundException(
                $"The labeling '{labeling}{(version is null ? "" : $"@{version}")}' was not found."
            );
    }

    private static async Task<NoContent> DeleteAsync(string labeling, HttpContext context)
    {
        await DeletionEndpoints.DeleteIfExistsAsync(
            context,
            new(DeletionKinds.Labeling, QueryReading.Name(labeling, "labeling"))
        );
        return TypedResults.NoContent();
    }

    private static ILabelingGrain Grain(string labeling, HttpContext context) =>
        context.Grain<ILabelingGrain>(QueryReading.Name(labeling, "labeling"));
}
