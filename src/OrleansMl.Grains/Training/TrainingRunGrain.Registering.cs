using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Training;

internal sealed partial class TrainingRunGrain
{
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

        result = await WarnOfBlockedRowsAsync(result, cancellationToken);
        var version = await RegisterVersionAsync(
            CreateRegistration(Spec, result) with
            {
                CommandId = $"{Owner}/{result.Progress.Step}",
            },
            cancellationToken
        );

        await CommitAsync(
            State with
            {
                Version = version.Id,
                Promotion = version.Promotion,
                Evaluations = result.Evaluations,
                Warnings = result.Warnings,
            },
            State.Course
        );
        return State.Course.Directive;
    }

    protected override async Task<TrainingRunState> ApplyResultAsync(string result)
    {
        var trained = JsonSerializer.Deserialize<AttemptResult>(result, ContractsJson.Options)!;
        trained = await WarnOfBlockedRowsAsync(trained, CancellationToken.None);
        await References.AddAsync(
            Owner,
            trained.Golden is { } golden
                ? [trained.Onnx, trained.Weights, golden]
                : [trained.Onnx, trained.Weights],
            CancellationToken.None
        );

        (_progress, _elapsedSeconds) = (trained.Progress, trained.TrainingSeconds);
        return State with
        {
            Result = trained,
            Weights = trained.Weights,
            Evaluations = trained.Evaluations,
            Notes = trained.Notes,
            Warnings = trained.Warnings,
        };
    }

    /// <summary>Runs after training, so that it also covers a version that was blocked during the run.</summary>
    private async Task<AttemptResult> WarnOfBlockedRowsAsync(
        AttemptResult result,
        CancellationToken cancellationToken
    )
    {
        var source = Spec.Data?.Source ?? Spec.Dataset;
        var message = await BlockedRows.FindWarningAsync(GrainFactory, source, cancellationToken);
        if (message is null)
            return result;

        // Null means that the leakage checks did not run. A list would tell promotion rules that they passed.
        if (result.Warnings is null)
            return result with { Notes = [.. result.Notes, message] };

        var warning = new TrainingWarning
        {
            Code = TrainingWarningCodes.BlockedData,
            Message = message,
        };
        return result with { Warnings = [warning, .. result.Warnings] };
    }

    /// <summary>Registers the stored result as a model version. The command id makes retries idempotent.</summary>
    private async Task RegisterAsync(CancellationToken cancellationToken)
    {
        if (
            State is not { Phase: TrainingRunPhase.Registering, Result: { } result, Spec: { } spec }
        )
            return;

        ModelVersionSnapshot version;
        try
        {
            version = await RegisterVersionAsync(
                CreateRegistration(spec, result),
                cancellationToken
            );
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
            LogRegisterFailed(error, Id, _options.RegisterRetryDelay);
            ScheduleRegistration(_options.RegisterRetryDelay);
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

    private Task EndRegistrationAsync(TrainingRunState next, WorkPhase phase, string? error)
    {
        _registerTimer?.Dispose();
        _registerTimer = null;
        return CommitAsync(next with { Result = null }, next.Course.End(phase, error, Now));
    }

    private async Task<ModelVersionSnapshot> RegisterVersionAsync(
        ModelRegistration registration,
        CancellationToken cancellationToken
    )
    {
        Initiators.Set(State.Initiators, Spec.SubmittedBy);
        return await GrainFactory
            .GetGrain<IModelGrain>(Spec.Model)
            .RegisterVersionAsync(registration, cancellationToken);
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
                Run = RunId,
                Attempt = result.Attempt,
                Config = spec.Config,
                DataDecides = spec.DataDecides,
                UsesRevisedDefaults = spec.UsesRevisedDefaults,
                Parent = spec.Start?.Version,
                Encoders = spec.Encoders?.Select(encoder => encoder.Version).Distinct().ToArray(),
                Privacy = spec.Privacy,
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

    [LoggerMessage(
        LogLevel.Warning,
        "The model of run {Run} could not be registered; trying again in {Delay}."
    )]
    private partial void LogRegisterFailed(Exception error, string run, TimeSpan delay);
}
