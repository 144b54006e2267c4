using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Leakage;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Runs an attempt of a private training, and decides what its outcome may say about the rows.</summary>
internal sealed class PrivateTraining(
    TrainingJob job,
    TrainingPlan plan,
    IDatasetReader reader,
    TablePlacement placement,
    ITrainingObserver observer
)
{
    private readonly DeclaredTargets _rows = new(reader, plan.Model);

    /// <summary>Loads the rows, trains and writes the model.</summary>
    public TrainingOutcome Run(TimeProvider time, MicroBatcher batcher)
    {
        using var trainer = new PrivateTrainer(job, plan, Load(), observer, time, batcher);
        var isComplete = trainer.Run();
        var outcome = new TrainingOutcome
        {
            HandedOver = !isComplete,
            Progress = trainer.Progress,
            TrainingSeconds = trainer.Seconds,
        };
        if (!isComplete)
            return outcome;

        var evaluations = trainer.Evaluate();
        var files = new ModelFiles(job.ScratchDirectory);
        trainer.Write(files);
        outcome = outcome with
        {
            OnnxPath = files.OnnxPath,
            WeightsPath = files.WeightsPath,
            GoldenPath = files.GoldenPath,
            Signature = PlanSignature.Of(trainer.Model),
            Evaluations = evaluations,
            Notes = plan.Notes,
        };
        return job.PrivateRows is null ? AddExactFindings(outcome, trainer) : outcome;
    }

    private TrainingTables Load()
    {
        // Even an error about an empty table would reveal that no row has one of the declared classes.
        var loader = new TableLoader(_rows, placement)
        {
            AllowsEmpty = job.PrivateRows is not null,
        };
        if (job.PrivateRows is not { } manifest)
            return placement.SampleForScoring(
                Load(loader, job.Dataset, KeyColumns.Of(plan, job.Dataset))
            );

        // Without column statistics, the loader cannot let one row decide how the others are read.
        List<SplitStatistics> counts =
        [
            .. manifest.Statistics.Select(split => split with { Columns = [] }),
        ];
        try
        {
            return Load(loader, manifest with { Statistics = counts }, keys: null);
        }
        catch (InvalidInputException)
        {
#pragma warning disable MA0054 // The original error may quote a row.
            throw new InvalidInputException(
                $"The rows of {manifest.Id} could not be loaded. The reason is withheld because the dataset is private. Ask the dataset's owner to import it again."
            );
#pragma warning restore MA0054
        }
    }

    private TrainingTables Load(TableLoader loader, DatasetManifest manifest, KeyColumns? keys) =>
        loader.Load(plan.Model, manifest, job.ShardPaths, observer.Stop, keys: keys);

    private TrainingOutcome AddExactFindings(TrainingOutcome outcome, PrivateTrainer trainer)
    {
        var evaluations = outcome.Evaluations.WithKeys(KeyColumns.Of(plan, job.Dataset));
        List<string> notes = [.. outcome.Notes, .. placement.Notes, .. trainer.Notes];
        if (_rows.Skipped > 0)
            notes.Add(
                $"{_rows.Skipped:N0} target values are invalid (undeclared classes or non-finite numbers), so their rows were excluded."
            );

        return outcome with
        {
            Evaluations = evaluations,
            Notes =
            [
                .. notes,
                .. BaselineNotes.Of(
                    trainer.Model,
                    job.Dataset,
                    evaluations,
                    [],
                    trainer.Progress.Step
                ),
            ],
            Warnings =
            [
                .. LeakageChecks.Run(
                    _rows,
                    job,
                    plan,
                    evaluations,
                    observer.Stop,
                    placement.Heartbeat
                ),
                .. ThresholdTuning.Warnings(trainer.Model),
            ],
        };
    }
}
