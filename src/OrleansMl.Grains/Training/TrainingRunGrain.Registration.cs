using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Training.Online;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain : IOnlineRunGrain
{
    private static readonly TimeSpan RegisterRetryDelay = TimeSpan.FromSeconds(5);

    private IGrainTimer? _registerTimer;

    public async Task<AttemptDirective> CompleteAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        if (State.CancelRequested && State.Course.RejectIfStale(result.Attempt) is null)
        {
            await EndAttemptAsync(
                new AttemptEnd
                {
                    Attempt = result.Attempt,
                    Outcome = AttemptOutcome.Cancelled,
                    Error = "cancelled just before it completed",
                },
                cancellationToken
            );
            return AttemptDirective.Cancel;
        }

        var json = JsonSerializer.Serialize(result, ContractsJson.Options);
        var directive = await CompleteAsync(result.Attempt, json, cancellationToken);
        if (directive is AttemptDirective.Continue)
            await RegisterAsync(cancellationToken);
        return directive;
    }

    public async Task<AttemptDirective> PublishAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        if (State.Course.RejectIfStale(result.Attempt) is { } directive)
            return directive;

        if (State.HasOutdatedAttempt())
            return State.Course.Directive;

        result = await Inputs.WarnOfInputsAsync(result, cancellationToken);
        var version = await RegisterVersionAsync(result, result.Progress.Step, cancellationToken);
        await CommitAsync(State.AfterPublishing(version, result), State.Course);
        return State.Course.Directive;
    }

    public Task<OnlineState?> GetOnlineAsync(CancellationToken cancellationToken) =>
        Task.FromResult(State.Online);

    public async Task SaveOnlineAsync(
        int attempt,
        OnlineState online,
        TrainingRunSpec? continued,
        CancellationToken cancellationToken
    )
    {
        if (State.Course.RejectIfStale(attempt) is not null || State.HasOutdatedAttempt())
            return;

        var next = State with { Online = online };
        if (continued is not null)
        {
            // Every attempt holds its inputs again, so releasing first leaks nothing in a crash.
            await Inputs.ReleaseDatasetAsync();
            await Inputs.ReleaseModelFilesAsync(State);
            next = next.ContinueWith(continued);
            _areDroppedRemoved = false;
        }
        await CommitAsync(next, State.Course);
    }

    protected override async Task<TrainingRunState> ApplyResultAsync(string result)
    {
        var trained = JsonSerializer.Deserialize<AttemptResult>(result, ContractsJson.Options)!;
        trained = await Inputs.WarnOfInputsAsync(trained, CancellationToken.None);
        await References.AddAsync(Owner, RunInputs.FilesOf(trained), CancellationToken.None);

        _progress = trained.Progress;
        _elapsedSeconds = trained.TrainingSeconds;
        return State.WithInputsOf(trained.Signature) with
        {
            Result = trained,
            Weights = trained.Weights,
            Evaluations = trained.Evaluations,
            Notes = trained.Notes,
            Warnings = trained.Warnings,
        };
    }

    /// <summary>Registers the stored result as a model version. The command id makes retries idempotent.</summary>
    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        if (State is not { Phase: TrainingRunPhase.Registering, Result: { } result })
            return;

        ModelVersionSnapshot version;
        try
        {
            version = await RegisterVersionAsync(result, step: null, cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            await EndRegistrationAsync(
                State,
                WorkPhase.Failed,
                $"the trained model was rejected by the model registry: {error.Message}"
            );
            return;
        }
        catch (Exception error)
        {
            logger.LogRegisterFailed(error, Id, RegisterRetryDelay);
            ScheduleRegistration(RegisterRetryDelay);
            throw;
        }

        await EndRegistrationAsync(
            State with
            {
                Version = version.Id,
                Promotion = version.Promotion,
                Notes = version.Notes,
            },
            WorkPhase.Succeeded,
            null
        );
    }

    private async Task EndRegistrationAsync(TrainingRunState next, WorkPhase phase, string? error)
    {
        // Only the version keeps the judged predictions, so that they go when it is deleted or erased.
        if (next.Result?.Judged?.Predictions is { } judged)
            await References.RemoveAsync(Owner, [judged], CancellationToken.None);

        _registerTimer?.Dispose();
        _registerTimer = null;
        await CommitAsync(next with { Result = null }, next.Course.End(phase, error, Now));
    }

    private async Task<ModelVersionSnapshot> RegisterVersionAsync(
        AttemptResult result,
        long? step,
        CancellationToken cancellationToken
    )
    {
        var registration = State.Guard(
            RunViews.Registration(RunId, Owner, Spec, result, State.SubmittedAt),
            step
        );
        Initiators.Set(State.Initiators, Spec.SubmittedBy);
        return await GrainFactory
            .GetGrain<IModelGrain>(Spec.Model)
            .RegisterVersionAsync(registration, cancellationToken);
    }

    private void ScheduleRegistration(TimeSpan delay) =>
        _registerTimer ??= this.RegisterGrainTimer(
            RegisterAsync,
            new GrainTimerCreationOptions(delay, RegisterRetryDelay) { KeepAlive = true }
        );
}
