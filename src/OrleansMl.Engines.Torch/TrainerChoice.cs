using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments;
using OrleansMl.Engines.Torch.Online;
using OrleansMl.Engines.Torch.Tasks;
using OrleansMl.Engines.Torch.Training;

namespace OrleansMl.Engines.Torch;

/// <summary>Creates the trainer that a plan needs.</summary>
internal sealed class TrainerChoice(
    AttemptContext context,
    TrainingPlan plan,
    CheckedTables tables,
    Lazy<MicroBatcher> batcher,
    TableCache cache
)
{
    /// <summary>The plan, with the hyperparameters that creating the trainer has tuned.</summary>
    public TrainingPlan Plan { get; private set; } = plan;

    public EpochLossRecorder LossRecorder { get; } = new(context.Observer);

    public ITrainingAttempt Create(ITrainingRounds? rounds, ITrainingEvents? events)
    {
        var job = context.Job;
        var time = context.Time;
        if (Plan.Online is not null)
        {
            var none = TableLoader.None(Plan.Model);
            return new OnlineTrainer(job, Plan, none, LossRecorder, time, batcher.Value, events!);
        }

        if (TaskTrainers.TryCreate(context, Plan, tables) is { } task)
            return task;
        if (Plan is { Refits: true, SecondFit: SecondFit.None })
            return new RefitTraining(context, Plan, tables.Loader, LossRecorder, () =>
                batcher.Value
            );
        if (!IsPlainHoldOut(Plan) || EstimatorRegistry.Of(Plan) is not IHoldOutEstimator estimator)
            return new FittedTraining(
                job,
                Plan,
                new MemberTables(Plan, LoadOnce, part => tables.LoadSample(part.Model)),
                LossRecorder,
                time,
                () => batcher.Value,
                context.Record,
                cache
            );

        var rows = tables.Load(Plan);
        Plan = estimator.Tune(Plan, rows.Train, Beat);
        var fitter = new ModelFitter(job, LossRecorder, time, () => batcher.Value, context.Record);
        return estimator.CreateAttempt(fitter, Plan, rows, rounds);
    }

    /// <summary>Returns whether a plan fits one model once, on unweighted rows and without a log link.</summary>
    private static bool IsPlainHoldOut(TrainingPlan plan) =>
        plan is { Refits: false, Members: [], CrossValidation: null }
        && plan.Model.Heads.All(head => head is { VariancePower: null, SampleWeight: null });

    private TrainingTables LoadOnce(TrainingPlan part) =>
        cache.GetOrAdd(
            "tables",
            () => tables.Load(part),
            loaded => loaded.Filled.Sum(table => table.Bytes)
        );

    private void Beat()
    {
        context.Observer.Stop.ThrowIfCancellationRequested();
        context.Observer.OnActivity();
    }
}
