using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Training.Diagnostics;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Grains.Training;

// The typed methods that a slot calls; each is an adapter to the corresponding step of the common lifecycle.
internal sealed partial class TrainingRunGrain
{
    private const int MaxPoints = 1_000;
    private bool _areDroppedRemoved;

    public async Task<AttemptAssignment?> BeginAttemptAsync(
        string slot,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        if (await BeginAsync([slot], leaseId, cancellationToken) is null)
            return null;

        var error = Inputs.MissingDatasetMessage;
        try
        {
            if (
                await Inputs.TryHoldAsync(cancellationToken)
                && await Inputs.GetDatasetAsync(cancellationToken) is { } dataset
                && await Inputs.GetOpenRowsAsync(cancellationToken) is var open
            )
                return RunCheckpoints.CreateAssignment(RunId, State, dataset, open);
        }
        catch (AccessRefusedException denial)
        {
            // The dataset became private after the run was submitted.
            error = denial.Message;
        }

        var end = new AttemptEnd
        {
            Attempt = State.Attempt,
            Outcome = AttemptOutcome.InvalidInput,
            Error = error,
        };
        await EndAttemptAsync(end, cancellationToken);
        return null;
    }

    public async Task<AttemptDirective> ReportAsync(
        AttemptReport report,
        CancellationToken cancellationToken
    )
    {
        if (report.Points.Count > MaxPoints)
            throw new InvalidInputException(
                $"run '{Id}': expected at most {MaxPoints} metric points per report, got {report.Points.Count}; send the rest in another report."
            );
        if (State.Course.RejectIfStale(report.Attempt) is { } directive)
            return directive;

        try
        {
            if (report.Points.Count > 0)
                await metrics.AppendAsync(RunId, report.Attempt, report.Points, cancellationToken);
        }
        catch (StaleAttemptException error)
        {
            DeactivateAsStale(error, report.Attempt);
            return AttemptDirective.Stale;
        }

        _progress = report.Progress;
        _unpublishedPoints = report.Points;
        foreach (var point in report.Points)
            _elapsedSeconds = Math.Max(_elapsedSeconds, point.ElapsedSeconds);
        if (report.Diagnostics is { } diagnostics)
            await StoreAsync(diagnostics);
        return await ReportAsync(new WorkReport { Attempt = report.Attempt }, cancellationToken);
    }

    public async Task<AttemptDirective> ReportCheckpointAsync(
        int attempt,
        CheckpointReference checkpoint,
        CancellationToken cancellationToken
    )
    {
        var json = JsonSerializer.Serialize(checkpoint, ContractsJson.Options);
        var directive = await ReportAsync(
            new WorkReport { Attempt = attempt, Checkpoint = json },
            cancellationToken
        );
        if (_areDroppedRemoved || State.Dropped.Count == 0)
            return directive;

        try
        {
            await References.RemoveAsync(Owner, State.Dropped, cancellationToken);
            _areDroppedRemoved = true;
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            logger.LogDropFailed(error, Id);
        }
        return directive;
    }

    protected override async Task<long> PrepareAttemptAsync(
        int attempt,
        CancellationToken cancellationToken
    )
    {
        if (DefaultsRevisions.RequireRestart(Spec))
        {
            _progress = null;
            _areDroppedRemoved = false;
            await CommitAsync(await State.RestartAsync(Services.Upgrade), State.Course);
        }

        var resume = State.Checkpoints is [.., var newest] ? newest : null;
        var fromStep = resume?.Reference.Step ?? Spec.EventsBefore ?? 0;
        try
        {
            // Fence the metrics store before writing the state, so that older attempts can no longer append points.
            await metrics.BeginAttemptAsync(RunId, attempt, fromStep, cancellationToken);
        }
        catch (StaleAttemptException error)
        {
            DeactivateAsStale(error, attempt);
            throw new UnavailableException(
                $"Run '{Id}' restarted while this request was being processed. Retry the request.",
                error
            );
        }

        _elapsedSeconds = resume?.TrainingSeconds ?? 0;
        return fromStep;
    }

    protected override WorkStart Start(IReadOnlyList<string> slots) =>
        new()
        {
            Id = Id,
            Kind = WorkKey.RunType,
            Attempt = State.Attempt,
            Document = Spec.Config,
            Slots = slots,
        };

    protected override async Task<TrainingRunState?> TakeAsync(WorkReport report)
    {
        if (report.Checkpoint is null || State.HasOutdatedAttempt())
            return State;

        var checkpoint = RunCheckpoints.Parse(Id, report.Checkpoint);
        if (RunCheckpoints.Contains(State, checkpoint))
            return State;

        // Add the reference before the state names the checkpoint, so that it cannot be garbage-collected. Old ones are removed last.
        await References.AddAsync(Owner, [checkpoint.Artifact], CancellationToken.None);

        var next = RunCheckpoints.Add(State, checkpoint, _elapsedSeconds, _areDroppedRemoved, Now);
        _areDroppedRemoved = false;
        return next;
    }

    private async Task StoreAsync(TrainingDiagnostics diagnostics)
    {
        var earlier = State.Diagnostics?.History;
        if (diagnostics.History is { } history)
            await References.AddAsync(Owner, [history], CancellationToken.None);

        await CommitAsync(State with { Diagnostics = diagnostics }, State.Course);
        if (earlier is { } replaced && replaced != diagnostics.History)
            await References.RemoveAsync(Owner, [replaced], CancellationToken.None);
    }

    private void DeactivateAsStale(StaleAttemptException error, int attempt)
    {
        logger.LogFenced(error, Id, attempt);
        DisconnectWaiters();
        DeactivateOnIdle();
    }
}
