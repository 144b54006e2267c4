using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>
/// Fits single models on a job's slot, each with the estimator of its family. Folds, ensembles, updates, sanity checks and shadow models
/// all fit through it, and so work for every family.
/// </summary>
/// <param name="batcher">Loads LibTorch and opens the device; called only by the families that need them.</param>
/// <param name="record">Starts the diagnostics of a network; null records nothing.</param>
internal sealed class ModelFitter(
    TrainingJob job,
    ITrainingObserver observer,
    TimeProvider time,
    Func<MicroBatcher> batcher,
    Func<StepContext, NetworkRecorder>? record = null
)
{
    /// <summary>With fewer values, threads gain little on an idle machine and wait for each other on a busy one.</summary>
    private const long ManyValues = 1_000_000;

    /// <summary>The progress before the first step.</summary>
    public static readonly TrainingProgress InitialProgress = new()
    {
        Step = 0,
        TotalSteps = 0,
        Epoch = 0,
        Epochs = 0,
    };

    public TrainingJob Job => job;

    public ITrainingObserver Observer => observer;

    public TimeProvider Time => time;

    /// <summary>Runs batches on the slot's device. Reading it loads LibTorch.</summary>
    public MicroBatcher Batcher => batcher();

    public Func<StepContext, NetworkRecorder>? Record => record;

    /// <summary>Returns whether a table is too small for several threads to share one model's training.</summary>
    public static bool IsSmall(SplitTable rows) =>
        rows.Spill is null
        && rows.Rows * rows.Features.Sum(column => (long)column.Store.RowBytes)
            < ManyValues * sizeof(float);

    /// <param name="validation">The rows used for early stopping.</param>
    /// <param name="fold">See <see cref="TreeTrainer.Fold"/>.</param>
    public IFittedModel Fit(
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation,
        TableCache? fold = null
    ) => EstimatorRegistry.Of(plan).Fit(this, plan, rows, validation, fold);

    /// <summary>Fits trees from scratch, or onto the offsets of the rows.</summary>
    /// <param name="validation">The rows for early stopping, or null.</param>
    /// <param name="fold">See <see cref="TreeTrainer.Fold"/>.</param>
    public FittedTrees FitTrees(
        TrainingPlan plan,
        SplitTable rows,
        SplitTable? validation,
        TableCache? fold = null
    )
    {
        return new TreeTrainer(plan, ThreadsOf(rows), new TreesState()) { Fold = fold }.Fit(
            rows,
            validation,
            (_, _) =>
            {
                Heartbeat();
                return true;
            }
        )!;
    }

    /// <summary>Returns a fitter whose trainings never resume from the job's checkpoint.</summary>
    public ModelFitter WithoutCheckpoint() =>
        new(job with { ResumeFrom = null }, observer, time, batcher, record);

    /// <summary>Returns a fitter that reports to another observer.</summary>
    public ModelFitter WithObserver(ITrainingObserver other) =>
        new(job, other, time, batcher, record);

    /// <summary>Returns a fitter for any thread. It records no diagnostics, and gives LibTorch one thread.</summary>
    public ModelFitter ForAnyThread(ITrainingObserver threadSafe) =>
        new(job, threadSafe, time, () =>
        {
            torch.set_num_threads(1);
            return batcher();
        });

    /// <summary>Returns the thread count for training trees. It does not affect the result.</summary>
    public int ThreadsOf(SplitTable rows) =>
        (long)rows.Rows * ((FeatureColumn.Dense)rows.Features[0]).Values.Width < ManyValues
            ? 1
            : job.Cores;

    /// <summary>Reports that a fit is alive.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    public void Heartbeat()
    {
        observer.Stop.ThrowIfCancellationRequested();
        observer.OnProgress(InitialProgress, []);
    }
}
