using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Scoring;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Scores a data set as a batch job's document says.</summary>
public sealed class ScoreStep(IGrainFactory grains, ScoringSubmission submission, TimeProvider time)
    : StepKind
{
    /// <inheritdoc/>
    public override string Name => "score";

    /// <inheritdoc/>
    public override void Check(string document)
    {
        if (!ScoringDocument.TryParse(document, out _, out var errors))
            throw DocumentError.ToException("job", errors);
    }

    /// <inheritdoc/>
    public override async Task<StepResult> RunAsync(StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        // A job that was begun before its silo died goes on, whatever names mean since.
        var isBegun =
            await CallAsync(() => grains.GetGrain<IInferenceJobGrain>(call.Id).GetAsync(stop))
            is not null;
        if (
            !isBegun
            && await CallAsync(() => submission.FindDoneAsync(call.Document, stop))
                is { Lineage: { } lineage } there
        )
            return Describe(lineage.Job, lineage.Model, there.Id, there.Rows) with
            {
                IsCached = true,
            };
        var job = await CallAsync(() =>
            submission.SubmitAsync(call.Document, call.Id, _ => { }, call.By, stop)
        );
        job =
            await AwaitedWork.WaitForEndAsync(grains, job, time, stop)
            ?? throw new InvalidInputException($"job {call.Id} no longer exists");
        return job.Phase is InferenceJobPhase.Succeeded
            ? Describe(job.Id, job.Spec.Model, job.ResultDataset, job.RowsDone)
            : throw new InvalidInputException(job.Error ?? "the job was cancelled");

        Task<T> CallAsync<T>(Func<Task<T>> ask) => GrainRetry.CallAsync(ask, time, stop);
    }

    /// <inheritdoc/>
    public override string GetExecutionId(string id) => $"job/{id}";

    /// <inheritdoc/>
    public override async Task CancelAsync(string id)
    {
        var job = grains.GetGrain<IInferenceJobGrain>(id);
        if (await job.GetAsync(CancellationToken.None) is { Phase: < InferenceJobPhase.Succeeded })
            await job.CancelAsync(CancellationToken.None);
    }

    private StepResult Describe(
        string job,
        ModelVersionId model,
        DatasetVersionId? dataset,
        long rows
    ) =>
        new(
            JsonSerializer.SerializeToElement(
                new
                {
                    job,
                    model,
                    dataset,
                    rows,
                },
                ContractsJson.Options
            ),
            GetExecutionId(job)
        );
}
