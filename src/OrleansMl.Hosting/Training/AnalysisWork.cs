using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Reports;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Training.Jobs;
using OrleansMl.Services.Work;

namespace OrleansMl.Hosting.Training;

/// <summary>Runs one analysis of a model report in a worker process, on a compute slot.</summary>
internal sealed class AnalysisWork(SupervisorServices services, IGrainFactory grains)
    : IWork<AnalysisDocument, AnalysisWork.Result>
{
    public static WorkTraits Traits => new() { KeepsRows = true, IsPart = true };

    /// <inheritdoc/>
    public async Task<Result> RunAsync(
        WorkContext<AnalysisDocument, Result> work,
        CancellationToken stop
    )
    {
        using var slot = new SlotSession(services, work.Slots[0], work.Id, work.Attempt, stop);
        var outcome = await slot.RunAsync(await PrepareAsync(work.Document, slot.Files, stop));

        await using var result = File.OpenRead(outcome.ResultPath);
        await work.StoreAsync(AnalysisDocument.ResultFile, result);
        return new Result(work.Document.Name);
    }

    private async Task<AnalysisJob> PrepareAsync(
        AnalysisDocument document,
        AttemptFiles files,
        CancellationToken stop
    )
    {
        var version = await grains
            .GetGrain<IModelGrain>(document.Model.Name)
            .GetVersionAsync(document.Model.Version, stop)
            ?? throw new NotFoundException($"Model version {document.Model} was not found.");
        var dataset = await grains
            .GetGrain<IDatasetGrain>(document.Dataset.Name)
            .GetVersionAsync(document.Dataset.Version, stop)
            ?? throw new NotFoundException($"Dataset version {document.Dataset} was not found.");

        // The request holds the rows, so the worker gets no shards.
        var training = new TrainingJob
        {
            Config = version.Lineage.Config ?? "",
            DefaultsRevision = Math.Max(
                version.Lineage.DefaultsRevision,
                DefaultsRevisions.Previous
            ),
            KeepsNumericIds = version.Lineage.KeepsNumericIds,
            Dataset = JoinedRows.AsSource(dataset, version.Lineage.Data?.Source),
            ShardPaths = [],
        };
        return new AnalysisJob
        {
            Name = document.Name,
            RequestPath = await files.FetchAsync(document.Request),
            Training = training,
            OnnxPath = await files.FetchAsync(version.Onnx),
            WeightsPath = version.Weights is { } weights ? await files.FetchAsync(weights) : null,
        };
    }

    /// <summary>The task's result. The analysis's own result is its file.</summary>
    internal sealed record Result(string Analysis);
}
