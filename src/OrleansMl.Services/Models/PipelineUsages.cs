using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Pipelines;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Models;

/// <summary>Lists the models that pipelines call.</summary>
internal sealed class PipelineUsages(
    IGrainFactory grains,
    Derivations derivations,
    PipelinePlans pipelines
) : UsageSource
{
    public override UsageOrder Order => UsageOrder.Pipelines;

    // Only a pipeline's active versions block a deletion, but retention must not break any, even in the trash.
    public override async IAsyncEnumerable<ResourceUsage> ListIndirectAsync(
        IReadOnlyList<ResourceUsage> direct,
        ClusterScan scan
    )
    {
        var versions = await derivations
            .ListDerivationsAsync("model/", "pipeline", scan.Token)
            .Where(step => !LineageStubs.IsPurged(step))
            .Select(step => step.Made["model/".Length..])
            .ToListAsync(scan.Token);

        // The catalog also has the versions whose lineage is not indexed yet.
        foreach (
            var pipeline in (await scan.ReadAsync<ModelSummary>(CatalogKinds.Model)).Where(model =>
                model.IsPipeline
            )
        )
            versions.AddRange(
                (
                    await scan.ReadAsync<ModelVersionSummary>(
                        CatalogKinds.ModelVersion,
                        $"{pipeline.Name}@"
                    )
                ).Select(version => $"{version.Id}")
            );

        foreach (var id in versions.Distinct())
        {
            if (
                await grains.GetGrain<IModelVersionGrain>(id).GetAsync(scan.Token)
                    is not { Pipeline: { } text } record
                || !PipelineDocument.TryParse(text, out var document, out _)
            )
                continue;

            var version = new ResourceRef(DeletionKinds.Model, id);
            var user = new Dependent(
                $"pipeline '{id}'",
                version,
                await ActiveVersions.IsActiveAsync(
                    grains,
                    version,
                    () => Task.FromResult(direct),
                    scan
                )
            )
            {
                Retains = true,
            };
            foreach (var model in document.Models)
                yield return new(user, ResourceKind.Model, $"{model}")
                {
                    Definition = user.IsBlocking ? record : null,
                };
        }
    }

    public override async Task<List<int>> ListHeldAsync(
        ResourceUsage usage,
        CancellationToken cancellationToken
    )
    {
        if (
            usage.Definition is not ModelVersionSnapshot pipeline
            || await pipelines.PrepareAsync(pipeline.Id, cancellationToken)
                is not { Steps: { } steps }
        )
            return [];

        return
        [
            .. from each in await steps.ListAsync(cancellationToken)
            where each.Step.Model == usage.Name && each.Choice.Stays
            select each.Choice.Used,
        ];
    }
}
