using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Scores a dataset from a batch job document.</summary>
public sealed class ScoreStep(
    IGrainFactory grains,
    ScoringSubmission submission,
    ScoringPlanner planner,
    IProjects projects,
    TimeProvider time
) : StepKind
{
    /// <inheritdoc/>
    public override string Name => "score";

    public override StepData Data => StepData.Derived;

    /// <inheritdoc/>
    public override IReadOnlyList<string> ResultFields => ["job", "model", "dataset", "rows"];

    /// <inheritdoc/>
    public override void Check(string document) => Parse(document);

    /// <summary>Submits the step's job without waiting for it. Repeating an id returns the first job, with the versions that it resolved.</summary>
    /// <exception cref="ConflictException">Someone else submitted a job with this id.</exception>
    internal async Task<InferenceJobSnapshot> StartAsync(
        string id,
        BatchScoringRequest request,
        string by,
        CancellationToken cancellationToken
    )
    {
        var job = grains.GetGrain<IInferenceJobGrain>(id);
        var known = await job.GetAsync(cancellationToken);
        if (known is not null && known.Spec.SubmittedBy != by)
            throw new ConflictException($"The id '{id}' is already used by another job.");

        projects.Require(id, ResourceUses.Of(request));
        var spec = known?.Spec
            ?? await planner.PlanAsync(grains, request, known, by, cancellationToken);
        return await AwaitedWork.StartAsync(
            token => job.SubmitAsync(spec, token),
            cancellationToken
        );
    }

    /// <inheritdoc/>
    public override IEnumerable<ResourceUse> GetUses(string document) =>
        ScoringSubmission.GetUses(document);

    /// <inheritdoc/>
    public override async Task<StepResult> RunAsync(StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        // A job started before a silo failure resumes, even if its references now resolve differently.
        var isBegun =
            await CallAsync(() => grains.GetGrain<IInferenceJobGrain>(call.Id).GetAsync(stop))
            is not null;
        if (
            !isBegun
            && call.MayReuse
            && await CallAsync(() => submission.FindDoneAsync(call.Document, stop))
                is { Lineage: { } lineage } there
        )
            return Describe(lineage.Job, lineage.Model, there.Id, there.Rows) with
            {
                IsCached = true,
            };
        var job = await CallAsync(() => StartAsync(call.Id, Parse(call.Document), call.By, stop));
        job = await AwaitedWork.WaitForEndAsync(grains, job, time, stop)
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
        if (await IsActiveAsync(id, CancellationToken.None))
            await grains.GetGrain<IInferenceJobGrain>(id).CancelAsync(CancellationToken.None);
    }

    /// <summary>Returns whether the step's job is queued or running.</summary>
    internal async Task<bool> IsActiveAsync(string id, CancellationToken cancellationToken) =>
        await grains.GetGrain<IInferenceJobGrain>(id).GetAsync(cancellationToken)
            is { Phase: < InferenceJobPhase.Succeeded };

    private static BatchScoringRequest Parse(string document) =>
        ScoringDocument.TryParse(document, out var parsed, out var errors)
            ? parsed.ToRequest()
            : throw DocumentError.ToException("job", errors);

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
