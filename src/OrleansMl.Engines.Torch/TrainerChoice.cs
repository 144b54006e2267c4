using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Online;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Engines.Torch.Diagnostics;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Online;
using OrleansMl.Engines.Torch.Privacy;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Solvers.KernelRidge;
using OrleansMl.Engines.Torch.Tasks.Anomalies;
using OrleansMl.Engines.Torch.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Tasks.Recommendations;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;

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

    /// <summary>Trees and fitted linear models need no LibTorch.</summary>
    public static bool NeedsTorch(TrainingPlan plan) =>
        !IsFitted(plan)
        || plan.NeedsTorch()
        || plan.Members.Any(member => member.Plan.NeedsTorch());

    public ITrainingAttempt Create(ITrainingRounds? rounds, ITrainingEvents? events)
    {
        var job = context.Job;
        var time = context.Time;
        if (Plan.Online is not null)
        {
            var none = TableLoader.None(Plan.Model);
            return new OnlineTrainer(job, Plan, none, LossRecorder, time, batcher.Value, events!);
        }

        switch (Plan.Model.Heads[0].Task)
        {
            case ForecastPlan:
                return new ForecastTrainer(context, Plan, tables);
            case AnomalyPlan:
                return new AnomalyTrainer(context, Plan, tables);
            case RecommendationPlan:
                return new RecommenderTrainer(context, Plan, tables.Loader.Reader);
            case { } task when !task.IsBoostedTrees():
                throw new NotSupportedException(
                    $"No trainer is registered for {task.GetType().Name}."
                );
        }

        if (Plan is { Refits: true, SecondFit: SecondFit.None })
            return new RefitTraining(context, Plan, tables.Loader, LossRecorder, () =>
                batcher.Value
            );
        if (IsFitted(Plan))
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
        if (Plan.Model.IsKernel())
            return new KernelTrainer(job, Plan, rows, LossRecorder, time, batcher.Value);

        if (Plan.Trainer.Optimizer.Kind is OptimizerKind.Newton)
        {
            TunePenalty(rows);
            return new NewtonTrainer(job, Plan, rows, LossRecorder, time, batcher.Value);
        }

        return new Trainer(
            job,
            Plan,
            rows,
            LossRecorder,
            time,
            batcher.Value,
            rounds,
            context.Record,
            LinearProbe.Fit
        );
    }

    private static bool IsFitted(TrainingPlan plan) =>
        plan is { Online: null, Privacy: null }
        && (
            plan.Refits
            || plan.Model.Trees is not null
            || plan.Members.Count > 0
            || plan.CrossValidation is not null
            || plan.Model.Heads.Any(head =>
                head.VariancePower is not null || head.SampleWeight is not null
            )
        );

    private TrainingTables LoadOnce(TrainingPlan part) =>
        cache.GetOrAdd(
            "tables",
            () => tables.Load(part),
            loaded => loaded.Filled.Sum(table => table.Bytes)
        );

    private void TunePenalty(TrainingTables rows)
    {
        var optimizer = PenaltyTuning.Choose(Plan, rows.Train, Beat);

        Plan = Plan with
        {
            Trainer = Plan.Trainer with { Optimizer = optimizer },
            Notes = [.. Plan.Notes, .. PenaltyTuning.Describe(optimizer)],
        };
    }

    private void Beat()
    {
        context.Observer.Stop.ThrowIfCancellationRequested();
        context.Observer.OnActivity();
    }
}
