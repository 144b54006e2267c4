using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.OpenApi;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Operations;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Serving.Pipelines;

/// <summary>Endpoints to save, validate, list and get pipelines. Pipelines are invoked like models.</summary>
internal static class PipelineEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        // A pipeline runs, and exposes information about, every model that it references.
        var pipelines = routes
            .MapGroup("/api/v1/pipelines")
            .InArea("Pipelines")
            .Needs(OperationAccess.ReadPipelines)
            .On(ResourceKind.Model, "pipeline");
        pipelines
            .MapGet("/", ListAsync)
            .FiltersByProject()
            .WithSummary("List pipelines, newest first")
            .TakesPage();
        pipelines
            .MapPut("/{pipeline}", SaveAsync)
            .Needs(Permission.Operate, ModelScope.All)
            .Audited("pipeline.save", "pipeline", "pipeline")
            .WithSummary("Validate a pipeline against its models and save it as the next version")
            .TakesCommandId()
            .TakesQuery(
                "expected",
                "Saves the pipeline only if its latest version still has this number.",
                JsonSchemaType.Integer
            )
            .Accepts<string>("application/json", DocumentText.AllTypes)
            .Produces<ModelVersionSnapshot>(StatusCodes.Status201Created);
        pipelines
            .MapPost("/validate", ValidateAsync)
            .ChecksProject()
            .WithSummary("Validate a pipeline against its models and show its inputs and outputs")
            .Accepts<string>("application/json", DocumentText.AllTypes);
        pipelines
            .MapGet("/{pipeline}", GetAsync)
            .WithSummary("Show a pipeline's definition, inputs and outputs")
            .TakesQuery(
                "reference",
                "A version number, an alias or 'latest'; default: the version that is being served."
            );
    }

    private static Task<CatalogPage> ListAsync(ICatalog catalog, HttpContext context) =>
        CatalogPages.ReadAsync(
            catalog,
            CatalogKinds.Model,
            Caller.Visible(context, ResourceKind.Model),
            context,
            [CatalogKinds.PipelineStatus]
        );

    private static async Task<IResult> SaveAsync(
        string pipeline,
        PipelineSaving saving,
        ModelRoutes modelRoutes,
        HttpContext context
    )
    {
        QueryReading.Name(pipeline, "pipeline");
        var version = await saving.SaveAsync(
            pipeline,
            await ReadAsync(context),
            CommandIds.Take(QueryReading.Text(context.Request, "commandId")),
            QueryReading.OptionalInteger(context.Request, "expected", 0, int.MaxValue),
            Caller.Name(context),
            context.RequestAborted
        );
        modelRoutes.Invalidate(pipeline);
        context.Response.Headers.Location =
            $"/api/v1/models/{pipeline}/versions/{version.Id.Version}";
        return JsonResults.Of(
            await context.WithEffectsAsync(version),
            StatusCodes.Status201Created
        );
    }

    private static async Task<ModelSignature> ValidateAsync(
        PipelineSaving saving,
        HttpContext context
    ) =>
        (
            await saving.PlanAsync(
                await ReadAsync(context),
                model => Caller.Require(context, model.Kind, model.Name),
                context.RequestAborted
            )
        ).Signature;

    /// <summary>Returns the version of a pipeline that the query parameter <c>reference</c> names; by default the served one.</summary>
    public static async Task<ModelVersionSnapshot> GetAsync(string pipeline, HttpContext context)
    {
        QueryReading.Name(pipeline, "pipeline");
        var grain = context.Grain<IModelGrain>(pipeline);
        if (await grain.GetAsync(context.RequestAborted) is not { IsPipeline: true } snapshot)
            throw new NotFoundException($"Pipeline '{pipeline}' was not found.");
        var version = VersionReferences.Resolve(
            snapshot,
            QueryReading.Text(context.Request, "reference") ?? ""
        );
        var record = await grain.GetVersionAsync(version.Version, context.RequestAborted)
            ?? throw new NotFoundException($"Pipeline {version} was not found.");
        var plans = context.RequestServices.GetRequiredService<PipelinePlans>();
        var warnings = await plans.ListWarningsAsync(version, context.RequestAborted);
        return record with { Notes = [.. record.Notes, .. warnings] };
    }

    private static async Task<string> ReadAsync(HttpContext context)
    {
        var type = context.Request.ContentType?.Split(';')[0].Trim();
        if (
            !string.IsNullOrEmpty(type)
            && !RequestBodies.IsJson(context.Request.ContentType)
            && !DocumentText.AllTypes.Contains(type, StringComparer.OrdinalIgnoreCase)
        )
            throw RequestException.UnsupportedMediaType(
                type,
                "application/yaml or application/json"
            );
        using var body = await RequestBodies.ReadAsync(
            context,
            Math.Min(context.Options.MaxBodyBytes, 4L * PipelineLimits.MaxDocumentBytes),
            nameof(GatewayOptions.MaxBodyBytes)
        );
        return DocumentText.Read(body.Span, "pipeline");
    }
}
