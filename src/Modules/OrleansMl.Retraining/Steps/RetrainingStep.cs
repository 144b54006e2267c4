using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Retraining.Core;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Work;

namespace OrleansMl.Retraining.Steps;

/// <summary>A step of continuous training. It runs inside its flow's task, and starts again if that is interrupted.</summary>
internal abstract class RetrainingStep<TDocument>(TimeProvider time) : DocumentStep<TDocument>
    where TDocument : CycleStepDocument
{
    private const int MaxAttempts = 3;

    /// <summary>The fields of <see cref="Trained"/>.</summary>
    protected static IReadOnlyList<string> TrainedFields =>
        ["trained", "version", "run", "dataset"];

    protected TimeProvider Time => time;

    public override Task CancelAsync(string id) => Task.CompletedTask;

    protected static StepResult Describe(object value, IEnumerable<string?> notes) =>
        new(JsonSerializer.SerializeToElement(value, ContractsJson.Options))
        {
            Note = string.Join(' ', notes.OfType<string>()) is [_, ..] note ? note : null,
        };

    /// <summary>Returns the result of a step that has a version for the flow to promote.</summary>
    protected static StepResult Trained(
        ModelVersionId version,
        string run,
        DatasetVersionId dataset,
        IEnumerable<string?> notes
    ) =>
        Describe(
            new
            {
                trained = true,
                version,
                run,
                dataset,
            },
            notes
        );

    protected static StepResult NotTrained(string? reason) =>
        Describe(new { trained = false }, [reason]);

    /// <summary>Withholds a version, because someone has chosen another champion during its training, perhaps to undo these very rows.</summary>
    protected static StepResult Superseded(int trained, int champion) =>
        NotTrained(
            FormattableString.Invariant(
                $"Version {trained} is not judged, because version {champion} became the champion meanwhile."
            )
        );

    protected abstract Task<StepResult> AttemptAsync(
        StepCall call,
        TDocument document,
        CancellationToken stop
    );

    /// <summary>Is called before the step ends with an error.</summary>
    protected virtual Task RecordFailureAsync(
        string model,
        Exception error,
        CancellationToken stop
    ) => Task.CompletedTask;

    protected sealed override async Task<StepResult> RunAsync(
        StepCall call,
        TDocument document,
        CancellationToken stop
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await GrainRetry.CallAsync(
                    () => AttemptAsync(call, document, stop),
                    time,
                    stop
                );
            }
            catch (ConflictException) when (attempt < MaxAttempts)
            {
                // An erasure or an earlier attempt has changed a dataset meanwhile.
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                await RecordFailureAsync(document.Model, error, stop);
                throw;
            }
        }
    }
}
