using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Lineage;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Projects;

namespace OrleansMl.Gateway.Lineage;

/// <summary>Endpoints for a version's upstream and downstream lineage.</summary>
internal static class LineageEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var lineage = routes
            .MapGroup("/api/v1/lineage")
            .InArea("Lineage")
            .Needs(OperationAccess.ReadLineage)
            .ChecksProject();
        lineage
            .MapGet("/{kind}/{name}", GetAsync)
            .WithSummary(
                "Show a resource's upstream lineage, or its downstream lineage with ?from=true. Example resources: data/fashion@3, feature/carriers@2, labeling/spam@3, function/spam:has_link@2, model/fashion@champion, work/ID, file/SHA-256"
            )
            .TakesQuery(
                "from",
                "Whether to show downstream instead of upstream lineage; default false.",
                Microsoft.OpenApi.JsonSchemaType.Boolean
            );
    }

    private static async Task<LineageSnapshot> GetAsync(
        string kind,
        string name,
        Derivations derivations,
        HttpContext context
    )
    {
        if (LineageNodeIds.ResourceOf($"{kind}/{name}") is var (resourceKind, resource))
            Caller.Require(context, resourceKind, resource);

        var nodeId = kind switch
        {
            "data" => LineageNodeIds.Of(await FindDatasetAsync(name, context)),
            "model" => LineageNodeIds.Of(await FindModelAsync(name, context)),
            "feature" => LineageNodeIds.OfView(await FindViewAsync(name, context)),
            "labeling" => LineageNodeIds.OfLabeling(await FindLabelingAsync(name, context)),
            "function" => LineageNodeIds.OfFunction(await FindFunctionAsync(name, context)),
            "work" or "file" or "connection" => $"{kind}/{QueryReading.Name(name, kind)}",
            _ => throw RequestException.Invalid(
                $"'{kind}' is not a valid resource type: expected data, feature, labeling, function, model, work, file or connection."
            ),
        };
        return await derivations.FollowAsync(
            nodeId,
            QueryReading.Flag(context.Request, "from"),
            (madeKind, made) => Caller.May(context, Permission.Read, madeKind, made),
            context.RequestAborted
        );
    }

    // Deleted versions keep their lineage, so only references without a version number must resolve.
    private static async Task<DatasetVersionId> FindDatasetAsync(string name, HttpContext context)
    {
        if (DatasetVersionId.TryParse(name, null, out var version))
            return version;
        QueryReading.Name(name, "dataset");
        var newest = await context
            .Grain<IDatasetGrain>(name)
            .DescribeVersionAsync(version: null, context.RequestAborted);
        return newest?.Id ?? throw new NotFoundException($"Dataset '{name}' was not found.");
    }

    private static async Task<string> FindViewAsync(string name, HttpContext context)
    {
        if (name.Contains('@', StringComparison.Ordinal))
            return name;
        var newest = await context
            .Grain<IFeatureViewGrain>(QueryReading.Name(name, "feature view"))
            .GetAsync(version: null, context.RequestAborted);
        return newest is null
            ? throw new NotFoundException($"Feature view '{name}' was not found.")
            : $"{newest.Name}@{newest.Version}";
    }

    private static async Task<string> FindLabelingAsync(string name, HttpContext context) =>
        name.Contains('@', StringComparison.Ordinal)
            ? name
            : $"{name}@{(await GetLabelingAsync(name, context)).Version}";

    private static async Task<string> FindFunctionAsync(string name, HttpContext context)
    {
        if (name.Contains('@', StringComparison.Ordinal))
            return name;
        if (name.Split(':') is not [var labeling, var function])
            throw RequestException.Invalid(
                $"Expected a function such as spam:has_link or spam:has_link@2, got '{name}'."
            );

        return (await GetLabelingAsync(labeling, context))
            .Functions.FirstOrDefault(each => each.Name == function)
            ?.Id
            ?? throw new NotFoundException(
                $"The labeling '{labeling}' has no function '{function}'."
            );
    }

    private static async Task<LabelingSnapshot> GetLabelingAsync(
        string name,
        HttpContext context
    ) =>
        await context
            .Grain<ILabelingGrain>(QueryReading.Name(name, "labeling"))
            .GetAsync(version: null, context.RequestAborted)
        ?? throw new NotFoundException($"The labeling '{name}' was not found.");

    private static async Task<ModelVersionId> FindModelAsync(string text, HttpContext context)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var name = QueryReading.Name(at < 0 ? text : text[..at], "model");

        // Version numbers have no gaps, so a lower number than the next belongs to a version that exists or was deleted.
        if (
            ModelVersionId.TryParse(text, null, out var id)
            && id.Version
                < await context.Grain<IModelGrain>(name).GetNextVersionAsync(context.RequestAborted)
        )
            return id;

        var version = await context
            .Grain<IModelGrain>(name)
            .ResolveAsync(at < 0 ? "latest" : text[(at + 1)..], context.RequestAborted);
        return version is { } number
            ? new ModelVersionId(name, number)
            : throw new NotFoundException($"Model version '{text}' was not found.");
    }
}
