using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Datasets.Shards;
using OrleansMl.Services.Work.Shards;

namespace OrleansMl.Services.Comparisons.Shards;

/// <summary>Opens a comparison on a silo that helps with its predictions.</summary>
internal sealed class ComparisonShards(
    IGrainFactory grains,
    ILocalArtifacts artifacts,
    ModelComparer comparer
) : IShardWork<ComparisonJob, FileRange, RangePredictions>
{
    public const string Name = "comparison";

    public string Kind => Name;

    public async Task<IShardWorker<FileRange, RangePredictions>> OpenAsync(
        ComparisonJob job,
        CancellationToken cancellationToken
    )
    {
        List<ModelVersionSnapshot> models = [];
        foreach (var id in job.Models)
            models.Add(
                await grains
                    .GetGrain<IModelGrain>(id.Name)
                    .GetVersionAsync(id.Version, cancellationToken)
                    ?? throw new NotFoundException($"Model version {id} was not found.")
            );
        var dataset = await grains
            .GetGrain<IDatasetGrain>(job.Dataset.Name)
            .GetVersionAsync(job.Dataset.Version, cancellationToken)
            ?? throw new NotFoundException($"Dataset version {job.Dataset} no longer exists.");

        var model = $"{job.Models[0]}";
        var document = job.IsPromotion
            ? new PromoteDocument { Model = model, Split = job.Split }
            : new EvaluateDocument { Model = model, Split = job.Split };
        var chosen = await ComparedRowsReader.ChooseAsync(
            grains,
            artifacts,
            models,
            dataset,
            document,
            cancellationToken
        );
        return await comparer.OpenAsync(
            job,
            [.. models],
            dataset,
            job.IsFallback ? chosen.Fallback! : chosen,
            cancellationToken
        );
    }
}
