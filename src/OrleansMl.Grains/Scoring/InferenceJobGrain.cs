using System.Text.Json;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Scoring;
using OrleansMl.Core.Security;
using OrleansMl.Core.Work;
using OrleansMl.Grains.Work;
using OrleansMl.Services.Projects;
using OrleansMl.Services.Scoring;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Scoring;

/// <summary>Manages a batch scoring job, whose attempts report their results chunk by chunk (see <see cref="ScoringWork"/>).</summary>
[GrainType("inference-job")]
internal sealed class InferenceJobGrain(
    [PersistentState("inference-job", GrainStorageNames.Default)]
        IPersistentState<InferenceJobState> state,
    IOptions<ScoringOptions> options,
    IProjects projects,
    ProjectStorage quota,
    ScoreDelivery delivery,
    WorkItemServices services
)
    : WorkItemGrain<InferenceJobState, InferenceJobSnapshot>(
        state,
        services,
        new("Job", "job", CatalogKinds.InferenceJob)
    ),
        IInferenceJobGrain
{
    protected override int QueueLimit => options.Value.QueueLimit;

    protected override WorkLimits Limits => new(options.Value.MaxAttempts);

    protected override TimeSpan? KeepFor(InferenceJobState state) =>
        state.Spec!.KeepFor ?? options.Value.KeepResults;

    protected override bool HoldsOnlyCopy =>
        State is { Phase: InferenceJobPhase.Succeeded, ResultDataset: null };

    protected override PooledWork Needs =>
        new()
        {
            Work = Key,
            Accelerator = State.Spec!.Accelerator ?? ScoringWork.Kind,
            Or = Accelerators.FallbackOf(State.Spec.Accelerator, ScoringWork.Kind),
            Owner = State.Spec.SubmittedBy,
        };

    public async Task<InferenceJobSnapshot> SubmitAsync(
        InferenceJobSpec spec,
        CancellationToken cancellationToken
    )
    {
        if (State.Spec is { } existing)
        {
            if (!ScoringSpecs.AreSame(existing, spec))
                throw new ConflictException(
                    $"Job '{Id}' already exists with a different spec; choose another id for a new job."
                );
        }
        else
        {
            RequireUnusedId();
            ScoringSpecs.Check(Id, spec, options.Value.MaxChunks);
            projects.Require(Id, ResourceUses.Of(spec));
            delivery.Require(Id, spec.WriteTo);
            await quota.RequireFreeSpaceAsync(Id, cancellationToken);

            if (spec.Request is { } request)
                await References.AddAsync(Owner, [request], cancellationToken);
            await HoldAsync(spec, cancellationToken);
            await CommitAsync(
                new InferenceJobState
                {
                    Spec = spec,
                    Notes = spec.Increment is { } increment
                        ? new() { Increment = increment.Note }
                        : null,
                },
                new WorkStateMachine { SubmittedAt = Now }
            );
        }

        await PublishAndEnqueueAsync(cancellationToken);
        return Snapshot();
    }

    protected override void RequireCaller()
    {
        ChangeNotes.RequireModel(State.Spec!.Model.Name);
        // The permission to predict covers responses to requests, but no stored rows.
        if (State.Spec.Dataset is not null)
            ChangeNotes.Require(ResourceKind.Task, Id, Permission.Read);
    }

    protected override WorkStart Start(IReadOnlyList<string> slots) =>
        new()
        {
            Id = Id,
            Kind = ScoringWork.Kind,
            Attempt = State.Attempt,
            Document = JsonSerializer.Serialize(Snapshot(), ContractsJson.Options),
            Slots = slots,
        };

    protected override async Task<InferenceJobState?> TakeAsync(WorkReport report)
    {
        if (ParseStep(report.Checkpoint)?.Chunk is not { } chunk)
            return State;

        var chunks = State.Chunks;
        if (chunk.Index < chunks.Count)
            // A retry after a lost response; a different chunk means that another attempt wrote it.
            return chunks[chunk.Index] == chunk with { Notes = null } ? State : null;
        if (chunk.Index > chunks.Count)
            throw new InvalidInputException(
                $"job '{Id}': chunks must arrive in order; expected chunk {chunks.Count}, got {chunk.Index}."
            );

        if (chunk.Artifact is { } artifact)
            await References.AddAsync(Owner, [artifact], CancellationToken.None);
        return State with
        {
            Chunks = [.. chunks, chunk with { Notes = null }],
            Notes = RowNotes.Join(State.Notes, chunk.Notes),
            ChunkAt = Now,
        };
    }

    protected override async Task<InferenceJobState> ApplyResultAsync(string result)
    {
        var done = InferenceJobState.RowsOf(State.Chunks);
        if (done != State.Spec!.Rows)
            throw new InvalidInputException(
                $"job '{Id}': the job has {State.Spec.Rows} rows, but its result covers {done} rows."
            );

        var step = ParseStep(result)!;
        if (step.Result is { } artifact)
            await References.AddAsync(Owner, [artifact], CancellationToken.None);
        return State with { Result = step.Result, ResultDataset = step.Dataset };
    }

    protected override InferenceJobState? Expire()
    {
        if (State.Phase is not InferenceJobPhase.Succeeded)
            return State;
        return State with
        {
            Phase = InferenceJobPhase.Expired,
            Chunks = [],
            RowsBefore = State.Spec!.Rows,
            Result = null,
        };
    }

    protected override Task HoldAsync(CancellationToken cancellationToken) =>
        HoldAsync(State.Spec!, cancellationToken);

    protected override Task ReleaseInputsAsync() =>
        State.Spec?.Dataset is { } dataset
            ? GrainFactory
                .GetGrain<IDatasetGrain>(dataset.Name)
                .ReleaseAsync(Owner, CancellationToken.None)
            : Task.CompletedTask;

    protected override InferenceJobSnapshot Snapshot()
    {
        var job = State;
        var done = Math.Max(InferenceJobState.RowsOf(job.Chunks), job.RowsBefore);
        var seconds = (job.ChunkAt - job.StartedAt)?.TotalSeconds ?? 0;
        return new InferenceJobSnapshot
        {
            Id = Id,
            Spec = job.Spec!,
            Phase = job.Phase,
            Revision = Revision,
            Attempt = job.Attempt,
            Silo = job.Silo,
            RowsDone = done,
            RowsPerSecond = seconds > 0 ? (done - job.RowsBefore) / seconds : 0,
            Chunks = job.Chunks,
            Result = job.Result,
            ResultDataset = job.ResultDataset,
            Error = job.Error,
            CancelRequested = job.CancelRequested,
            SubmittedAt = job.SubmittedAt,
            StartedAt = job.StartedAt,
            EndedAt = job.EndedAt,
            ExpiresAt = job.ExpiresAt,
            Notes = job.Notes,
        };
    }

    protected override CatalogEntry Row() => ScoringSpecs.Row(Snapshot());

    private async Task HoldAsync(InferenceJobSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Dataset is { } dataset)
            await GrainFactory
                .GetGrain<IDatasetGrain>(dataset.Name)
                .HoldAsync(
                    new DatasetHold { Holder = Owner, Version = dataset.Version },
                    cancellationToken
                );
    }

    private static ScoringStep? ParseStep(string? json) =>
        json is null ? null : JsonSerializer.Deserialize<ScoringStep>(json, ContractsJson.Options);
}
