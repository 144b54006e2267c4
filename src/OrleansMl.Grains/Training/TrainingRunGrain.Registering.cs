using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain
{
    public async Task<AttemptDirective> CompleteAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        var state = State.Current;
        if (
            state.Attempt == result.Attempt
            && state.Phase is TrainingRunPhase.Registering or TrainingRunPhase.Succeeded
        )
        {
            await RegisterAsync(cancellationToken);
            return AttemptDirective.Continue;
        }

        if (state.Course.RejectIfStale(result.Attempt) is { } directive)
            return directive;
        if (state.CancelRequested)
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

        await references.AddAsync(
            Owner,
            result.Golden is { } golden
                ? [result.Onnx, result.Weights, golden]
                : [result.Onnx, result.Weights],
            cancellationToken
        );

        _progress = result.Progress;
        _elapsedSeconds = result.TrainingSeconds;
        await CommitAsync(
            state with
            {
                Course = state.Course.Complete(WorkPhase.Registering, time.GetUtcNow()),
                Result = result,
                Weights = result.Weights,
                Evaluations = result.Evaluations,
                Notes = result.Notes,
                Warnings = result.Warnings,
            }
        );
        GrainTelemetry.AttemptsEnded.Add(
            1,
            GrainTelemetry.Tag("outcome", AttemptOutcome.Succeeded)
        );

        // The slot is no longer needed, whether or not registration succeeds.
        await FreeSlotAsync(result.Attempt, requeue: false);
        await RegisterAsync(cancellationToken);
        return AttemptDirective.Continue;
    }

    public async Task<AttemptDirective> PublishAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        if (State.Current.Course.RejectIfStale(result.Attempt) is { } directive)
            return directive;

        var spec = State.Current.Spec!;
        var version = await GrainFactory
            .GetGrain<IModelGrain>(spec.Model)
            .RegisterVersionAsync(
                CreateRegistration(spec, result) with
                {
                    CommandId = $"{Owner}/{result.Progress.Step}",
                },
                cancellationToken
            );

        await CommitAsync(
            State.Current with
            {
                Version = version.Id,
                Promotion = version.Promotion,
                Evaluations = result.Evaluations,
                Warnings = result.Warnings,
            }
        );
        return State.Current.Course.Directive;
    }

    /// <summary>Registers the stored result as a model version. The command id makes retries idempotent.</summary>
    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        var state = State.Current;
        if (
            state is not { Phase: TrainingRunPhase.Registering, Result: { } result, Spec: { } spec }
        )
            return;

        ModelVersionSnapshot version;
        try
        {
            version = await GrainFactory
                .GetGrain<IModelGrain>(spec.Model)
                .RegisterVersionAsync(CreateRegistration(spec, result), cancellationToken);
        }
        catch (Exception error) when (error is InvalidInputException or ConflictException)
        {
            await EndAsync(
                state,
                WorkPhase.Failed,
                $"the trained model was rejected by the model registry: {error.Message}"
            );
            return;
        }
        catch (Exception error)
        {
            LogRegisterFailed(error, Id, _options.RegisterRetryDelay);
            ScheduleRegistration(_options.RegisterRetryDelay);
            throw;
        }

        _registerTimer?.Dispose();
        _registerTimer = null;
        await EndAsync(
            state with
            {
                Version = version.Id,
                Promotion = version.Promotion,
                Notes = version.Notes,
                TrainingSeconds = result.TrainingSeconds,
            },
            WorkPhase.Succeeded,
            null
        );
    }

    private ModelRegistration CreateRegistration(TrainingRunSpec spec, AttemptResult result) =>
        new()
        {
            CommandId = Owner,
            Onnx = result.Onnx,
            Weights = result.Weights,
            Golden = result.Golden,
            Signature = result.Signature,
            Lineage = new ModelLineage
            {
                Dataset = spec.Dataset,
                Data = spec.Data,
                Run = Id,
                Attempt = result.Attempt,
                Config = spec.Config,
                DataDecides = spec.DataDecides,
                Parent = spec.Start?.Version,
            },
            Evaluations = result.Evaluations,
            Notes = result.Notes,
            Warnings = result.Warnings,
            PromotionRules = spec.PromotionRules,
            PromotionAlias = spec.PromotionAlias,
            RegisteredBy = Owner,
        };

    private void ScheduleRegistration(TimeSpan delay) =>
        _registerTimer ??= this.RegisterGrainTimer(
            RegisterAsync,
            new GrainTimerCreationOptions(delay, _options.RegisterRetryDelay) { KeepAlive = true }
        );
}
