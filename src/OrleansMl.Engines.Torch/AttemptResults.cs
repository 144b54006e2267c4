using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Diagnostics;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch;

/// <summary>Evaluates and exports a trained model, and collects the attempt's notes and warnings.</summary>
internal sealed class AttemptResults(
    TrainingJob job,
    TrainerChoice choice,
    CheckedTables tables,
    TablePlacement placement,
    Lazy<MicroBatcher> batcher
)
{
    /// <summary>Returns the outcome of an attempt that stopped at a checkpoint.</summary>
    public static TrainingOutcome HandOver(ITrainingAttempt trainer) =>
        new()
        {
            HandedOver = true,
            Paused = trainer.IsPaused,
            Evaluations = trainer.IsPaused ? trainer.Evaluate() : [],
            FoldScores = trainer.FoldScores,
            Progress = trainer.Progress,
            TrainingSeconds = trainer.Seconds,
        };

    public TrainingOutcome Complete(ITrainingAttempt trainer, LeakageScan? leakage)
    {
        var plan = choice.Plan;
        // A time that only sized the trees says nothing about the rows that scored them.
        var keys = KeyColumns.Of(plan with { SizingTime = null }, job.Dataset);
        var evaluations = trainer.Evaluate().WithKeys(keys);

        var files = new ModelFiles(job.ScratchDirectory, plan.FileOf);
        FreedMemory.Release(tables.GraphBytes);
        trainer.Write(files);
        placement.Spill?.Release();

        var warnings = leakage?.Complete(evaluations);
        return new TrainingOutcome
        {
            OnnxPath = IfWritten(files.OnnxPath),
            WeightsPath = IfWritten(files.WeightsPath),
            GoldenPath = IfWritten(files.GoldenPath),
            HeldOutPath = IfWritten(files.HeldOutPath),
            JudgedPath = IfWritten(files.JudgedPath),
            FitsInParallel = trainer.FitsInParallel,
            Length = trainer.Length,
            FoldScores = trainer.FoldScores,
            Signature = PlanSignature.Of(trainer.Model),
            Evaluations = evaluations,
            Progress = trainer.Progress,
            TrainingSeconds = trainer.Seconds,
            Warnings = warnings is null
                ? trainer.Warnings
                :
                [
                    .. warnings.Select(tables.Copies.Revise),
                    .. ThresholdTuning.Warnings(trainer.Model),
                    .. CoverageCheck.Warnings(trainer.Model, evaluations),
                ],
            Notes =
            [
                .. plan.Notes,
                .. placement.Notes,
                .. tables.Notes,
                .. trainer.Notes,
                .. batcher.IsValueCreated ? batcher.Value.Notes : [],
                .. BaselineNotes.Of(
                    trainer.Model,
                    job.Dataset,
                    // These notes look for causes in the dataset's rows; online training writes its own.
                    plan.Online
                        is null
                        ? evaluations
                        : [],
                    plan.Family.Traits.TakesGradientSteps ? choice.LossRecorder.Losses : [],
                    trainer.Progress.Step,
                    warnings,
                    isUpdate: plan.Update is not null
                ),
            ],
        };
    }

    private static string IfWritten(string path) => File.Exists(path) ? path : "";
}
