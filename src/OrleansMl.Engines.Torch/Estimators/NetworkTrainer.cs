using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators.Trees;
using OrleansMl.Engines.Torch.Export.Trees;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Solvers.KernelRidge;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Estimators;

/// <summary>Fits the component models of a training run.</summary>
internal sealed class NetworkTrainer(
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
    )
    {
        if (plan.NeedsTorch())
            return FitNetwork(plan, rows, validation);
        if (plan.Model.Trees is null)
            return LinearModel.Fit(plan, rows, Heartbeat);

        return FitTrees(plan, rows, plan.StopsEarly() ? validation : null, fold);
    }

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

    /// <summary>Returns a warm start's network before any training. It never predicts a new class.</summary>
    public IFittedModel OpenStart(TrainingPlan plan, SplitTable rows)
    {
        var training = CreateTraining(plan.WithoutEarlyStopping(), rows, rows.Take([]));
        var parameters = training.Network.Parameters;
        parameters.Set(
            StartWeights.SuppressNewClasses(plan.Model, plan.Continuation!, parameters.ToArrays())
        );
        return new FittedNetwork(training, epochs: 0);
    }

    /// <summary>Returns a trainer that reports to another observer.</summary>
    public NetworkTrainer WithObserver(ITrainingObserver other) =>
        new(job, other, time, batcher, record);

    /// <summary>Returns a trainer for any thread. It records no diagnostics, and gives LibTorch one thread.</summary>
    public NetworkTrainer ForAnyThread(ITrainingObserver threadSafe) =>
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

    private void Heartbeat()
    {
        observer.Stop.ThrowIfCancellationRequested();
        observer.OnProgress(InitialProgress, []);
    }

    private FittedNetwork FitNetwork(TrainingPlan plan, SplitTable rows, SplitTable validation)
    {
        var training = CreateTraining(plan, rows, validation);
        training.Run();
        return new FittedNetwork(training, training.BestEpoch);
    }

    private TrainingAttempt CreateTraining(
        TrainingPlan plan,
        SplitTable rows,
        SplitTable validation
    )
    {
        var none = validation.Take([]);
        var tables = new TrainingTables(
            rows,
            plan.Trainer.EarlyStopping is null ? none : validation,
            none,
            [],
            none
        );
        var alone = plan with { Checkpoints = new CheckpointConfig { EverySteps = long.MaxValue } };
        var part = job with { ResumeFrom = null };
        return plan.Model.IsKernel()
            ? new KernelTrainer(part, alone, tables, observer, time, batcher())
            : new Trainer(
                part,
                alone,
                tables,
                observer,
                time,
                batcher(),
                record: record,
                initialize: LinearProbe.Fit
            );
    }
}
