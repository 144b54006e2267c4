using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Services.Training;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Trains a model, reusing an earlier result for the same configuration and data.</summary>
public sealed class TrainStep(IGrainFactory grains, RunSubmission submission, TimeProvider time)
    : StepKind
{
    public const string Kind = "train";

    /// <inheritdoc/>
    public override string Name => Kind;

    /// <inheritdoc/>
    public override IReadOnlyList<string> ResultFields =>
        ["run", "model", "version", "dataset", "promoted", "metrics", "warnings"];

    /// <inheritdoc/>
    public override void Check(string document) => RunSubmission.Parse(document);

    /// <inheritdoc/>
    public override IEnumerable<ResourceUse> GetUses(string document) =>
        RunSubmission.GetUses(document);

    /// <inheritdoc/>
    public override async Task<StepResult> RunAsync(StepCall call, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(call);
        var submitted = await GrainRetry.CallAsync(
            () =>
                submission.SubmitAsync(
                    call.Document,
                    call.Id,
                    call.By,
                    priority: 0,
                    reuse: call.MayReuse,
                    _ => { },
                    stop
                ),
            time,
            stop
        );
        var run = await AwaitedWork.FinishAsync(grains, submitted, time, stop);
        if (run is not { Phase: TrainingRunPhase.Succeeded })
            throw new InvalidInputException(run?.Error ?? "the training run was cancelled");
        var evaluation = IndependentScores.Of(run.Evaluations)
            ?? run.Evaluations.FirstOrDefault(e => e.Split == "test")
            ?? run.Evaluations[^1];
        return new StepResult(
            JsonSerializer.SerializeToElement(
                new
                {
                    run = run.Id,
                    model = run.Spec.Model,
                    version = run.Version,
                    dataset = run.Spec.Dataset,
                    promoted = run.Promotion?.Promoted ?? false,
                    metrics = evaluation.Metrics,
                    warnings = CountWarnings(run.Warnings),
                },
                ContractsJson.Options
            ),
            GetExecutionId($"{run.Id}"),
            $"{run.Id}" != call.Id
        );
    }

    /// <inheritdoc/>
    public override string GetExecutionId(string id) => $"run/{id}";

    /// <inheritdoc/>
    public override Task CancelAsync(string id) =>
        AwaitedWork.CancelAsync(grains.GetGrain<ITrainingRunGrain>(id), time);

    private static Dictionary<string, int>? CountWarnings(
        IReadOnlyList<TrainingWarning>? warnings
    ) =>
        warnings is null
            ? null
            : TrainingWarningCodes.All.ToDictionary(
                code => code,
                code => warnings.Count(warning => warning.Code == code)
            );
}
