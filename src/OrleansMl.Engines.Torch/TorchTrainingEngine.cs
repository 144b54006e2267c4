using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Engines.Torch.Diagnostics;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Privacy;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch;

/// <summary>Trains a model on one device. Only networks and kernel models use LibTorch.</summary>
public sealed class TorchTrainingEngine
{
    private readonly IDatasetReader _reader;
    private readonly TimeProvider _time;
    private readonly TorchTrainingOptions _options;
    private readonly IInferenceEngine? _reference;
    private readonly TableCache _tables = new();

    /// <summary>Creates the engine. LibTorch is loaded by the first run that needs it.</summary>
    /// <param name="reader">Reads the dataset's shards.</param>
    /// <param name="time">Measures training time and checkpoint intervals.</param>
    /// <param name="options">Limits; null: the defaults.</param>
    /// <param name="reference">The serving engine, which runs frozen encoders and checks the graph interpreter. Other trainings do not need it.</param>
    public TorchTrainingEngine(
        IDatasetReader reader,
        TimeProvider time,
        TorchTrainingOptions? options = null,
        IInferenceEngine? reference = null
    )
    {
        ArgumentNullException.ThrowIfNull(reader);
        ArgumentNullException.ThrowIfNull(time);
        _reader = reader;
        _time = time;
        _reference = reference;
        _options = options ?? new TorchTrainingOptions();
        _options.Validate();
    }

    /// <summary>Trains to completion on the calling thread. On a CPU, resuming the same job from any checkpoint gives a result bit-identical to an uninterrupted run.</summary>
    /// <param name="observer">Receives progress and may stop training.</param>
    /// <param name="rounds">The link to the other slots in distributed training.</param>
    /// <param name="events">The event source for online learning.</param>
    /// <exception cref="InvalidInputException">The configuration does not fit the data. Not retryable.</exception>
    /// <exception cref="OperationCanceledException">The observer's token was cancelled.</exception>
    public TrainingOutcome Train(
        TrainingJob job,
        ITrainingObserver observer,
        ITrainingRounds? rounds = null,
        ITrainingEvents? events = null
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        ArgumentNullException.ThrowIfNull(observer);
        return TorchProcess.Run(job, () => PlanAndTrain(job, observer, rounds, events));
    }

    private MemoryBudget BudgetOf(WorkerJob job) =>
        MemoryBudget.Of(job, _options.DatasetMemoryShare);

    private TrainingOutcome PlanAndTrain(
        TrainingJob job,
        ITrainingObserver observer,
        ITrainingRounds? rounds,
        ITrainingEvents? events
    )
    {
        // Planning may run an imported graph.
        if (job.Start is ImportedGraphInput)
            LibTorch.Start("the run fine-tunes an imported model", job.Threads);

        var plan = TrainingPlanner.Plan(
            TrainingVocabularies.Fit(
                job.GetConfig(File.OpenRead),
                _reader,
                job,
                new WorkerPulse(BudgetOf(job), observer),
                activity => new(observer, _time, activity, job.Dataset.Rows)
            ),
            job.Dataset,
            start: StartWeights.Read(job.Start)
        );

        LibTorch.RequireFor(plan);

        if (job.SampledRows is not null)
            plan = plan with { CrossValidation = plan.CrossValidation! with { MaxRows = null } };

        // The configuration counts the steps of all slots.
        if (job.Part.Of is > 1 and var slots)
            plan = plan with
            {
                Trainer = plan.Trainer with
                {
                    MaxSteps = plan.Trainer.MaxSteps is { } steps
                        ? Math.Max(1, steps / slots)
                        : null,
                    Schedule = plan.Trainer.Schedule with
                    {
                        WarmupSteps = plan.Trainer.Schedule.WarmupSteps / slots,
                    },
                },
            };

        using var embeddings = new FrozenEmbeddings(_reader, job, BudgetOf(job), observer, _time);
        plan = embeddings.Prepare(
            plan,
            BulkModel.LoaderOf(_reference, () => _options.OpenGpu(job))
        );
        if (plan is null)
            return new TrainingOutcome { HandedOver = true };

        var diagnosis = RunDiagnosis.Start(job, plan, observer);
        try
        {
            var context = new AttemptContext(job, observer, diagnosis, BudgetOf(job), _time);
            var (outcome, trained) = Train(context, plan, embeddings, rounds, events);
            var scoring = new IndependentScoring(context, trained, (nested, folded) =>
                Train(nested, folded, embeddings, rounds: null, events: null).Outcome
            );
            return scoring.AddTo(outcome) with { EmbeddingSeconds = embeddings.Seconds };
        }
        catch (Exception e) when (e is InvalidInputException or OperationCanceledException)
        {
            // A run that diverged or was cancelled needs its findings most.
            diagnosis?.Complete([], []);
            throw;
        }
    }

    /// <summary>Also returns the plan with the hyperparameters that training chose.</summary>
    private (TrainingOutcome Outcome, TrainingPlan Trained) Train(
        AttemptContext context,
        TrainingPlan plan,
        FrozenEmbeddings embeddings,
        ITrainingRounds? rounds,
        ITrainingEvents? events
    )
    {
        var (job, observer, diagnosis, budget, _) = context;
        var batcher = new Lazy<MicroBatcher>(() => CreateBatcher(job, plan, observer));
        if (plan.NeedsTorch())
            _ = batcher.Value;

        var cache = _tables.For(job, plan, budget);
        using var placement = new TablePlacement(job, plan, budget, observer);
        var loader = new TableLoader(_reader, placement)
        {
            Embeddings = embeddings,
            Images = job.OpenImages(),
            StartProgress = () => new(observer, _time, "loading", job.Dataset.Rows),
        };
        Directory.CreateDirectory(job.ScratchDirectory);
        var tables = new CheckedTables(context, plan, loader, placement, batcher, _reference);
        plan = tables.CheckModel();
        if (plan.Privacy is not null)
            return (
                new PrivateTraining(job, plan, _reader, placement, observer).Run(
                    _time,
                    batcher.Value
                ),
                plan
            );

        var choice = new TrainerChoice(context, plan, tables, batcher, cache);
        using var trainer = choice.Create(rounds, events);
        if (job.Part.Follows)
        {
            trainer.Follow(rounds!);
            return (
                new TrainingOutcome
                {
                    Progress = trainer.Progress,
                    TrainingSeconds = trainer.Seconds,
                },
                plan
            );
        }

        // Online training learns from events, and a task with its own trainer does not learn a target row by row.
        using var leakage =
            job.IsTrial
            || job.SkipsLeakageScan
            || plan.Online is not null
            || plan.Model.Heads[0].Task?.IsBoostedTrees() is false
                ? null
                : new LeakageScan(_reader, job, choice.Plan, placement, budget, observer);
        if (!trainer.Run())
            return (AttemptResults.HandOver(trainer), plan);

        var results = new AttemptResults(job, choice, tables, placement, batcher);
        var outcome = results.Complete(trainer, leakage);
        diagnosis?.Complete(outcome.Evaluations, outcome.Warnings ?? []);
        return (
            outcome,
            choice.Plan with
            {
                Model = choice.Plan.Model with { Trees = trainer.Model.Trees },
            }
        );
    }

    private MicroBatcher CreateBatcher(
        TrainingJob job,
        TrainingPlan plan,
        ITrainingObserver observer
    )
    {
        torch.set_num_threads(Math.Max(job.Threads, plan.Trainer.Threads));
        return new MicroBatcher(_options.OpenDevice(job.Device), _options.AfterForward)
        {
            Pulse = observer.OnActivity,
            NeverSplits = plan.Model.Graph?.Objective?.IsBatchLevel == true,
        };
    }
}
