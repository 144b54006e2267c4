using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>Runs an attempt of a private training. Its outcome says nothing about the rows that is not noised.</summary>
internal sealed class PrivateTraining(
    TrainingJob job,
    TrainingPlan plan,
    IDatasetReader reader,
    TablePlacement placement,
    ITrainingObserver observer
)
{
    /// <summary>Loads the rows, trains and writes the model.</summary>
    public TrainingOutcome Run(TimeProvider time, MicroBatcher batcher)
    {
        // The trainer never sees the exact manifest, whose hashes it would write into its checkpoints.
        var view = job.PrivateRows is null
            ? PrivacyPolicies.ToPublicView(job.Dataset, plan.Privacy!.Guarantee.Rows)
            : job.Dataset;
        using var trainer = new PrivateTrainer(
            job with
            {
                Dataset = view,
            },
            plan,
            Load(),
            observer,
            time,
            batcher
        );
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
        return outcome with
        {
            OnnxPath = files.OnnxPath,
            WeightsPath = files.WeightsPath,
            GoldenPath = files.GoldenPath,
            Signature = PlanSignature.Of(trainer.Model),
            Evaluations = evaluations,
            Notes = plan.Notes,
        };
    }

    private TrainingTables Load()
    {
        // Even an error about an empty table would reveal that no row has one of the declared classes.
        var loader = new TableLoader(new DeclaredTargets(reader, plan.Model), placement)
        {
            AllowsEmpty = true,
        };
        var manifest = job.PrivateRows ?? job.Dataset;

        // Without column statistics, the loader cannot let one row decide how the others are read.
        List<SplitStatistics> counts =
        [
            .. manifest.Statistics.Select(split => split with { Columns = [] }),
        ];
        try
        {
            return loader.Load(
                plan.Model,
                manifest with
                {
                    Statistics = counts,
                },
                job.ShardPaths,
                observer.Stop
            );
        }
        catch (InvalidInputException) when (job.PrivateRows is not null)
        {
#pragma warning disable MA0054 // The original error may quote a row.
            throw new InvalidInputException(
                $"The rows of {manifest.Id} could not be loaded. The reason is withheld because the dataset is private. Ask the dataset's owner to import it again."
            );
#pragma warning restore MA0054
        }
    }
}
