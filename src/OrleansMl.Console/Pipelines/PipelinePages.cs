using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Gateway.Security;
using OrleansMl.Gateway.Serving.Pipelines;

namespace OrleansMl.Console.Pipelines;

/// <summary>The pages of inference pipelines.</summary>
internal static class PipelinePages
{
    public static void Map(RouteGroupBuilder pages)
    {
        var pipelines = pages.MapGroup("/pipelines").Needs(OperationAccess.ReadPipelines);
        pipelines.MapGet("/", context => Page.WriteAsync<PipelineList>(context)).FiltersByProject();
        pipelines.MapGet("/{pipeline}", ShowAsync).On(ResourceKind.Model, "pipeline");
    }

    /// <summary>Describes the steps of a pipeline's version.</summary>
    public static IReadOnlyList<StepOutline> StepsOf(ModelVersionSnapshot version) =>
        PipelineDocument.TryParse(version.Pipeline ?? "", out var document, out var errors)
            ? StepOutline.Of(document)
            : throw DocumentError.ToException("pipeline", errors);

    private static async Task ShowAsync(string pipeline, HttpContext context) =>
        await Page.WriteAsync<PipelineView>(
            context,
            new()
            {
                [nameof(PipelineView.Version)] = await PipelineEndpoints.GetAsync(
                    pipeline,
                    context
                ),
            }
        );
}
