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
using OrleansMl.Engines.Torch.Checks;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Datasets.Embeddings;
using OrleansMl.Engines.Torch.Datasets.Text;
using OrleansMl.Engines.Torch.Devices;
using OrleansMl.Engines.Torch.Diagnostics;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Inference;
using OrleansMl.Engines.Torch.Online;
using OrleansMl.Engines.Torch.Privacy;
using OrleansMl.Engines.Torch.Solvers;
using OrleansMl.Engines.Torch.Solvers.KernelRidge;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch;

/// <summary>Trains a model on one device with LibTorch.</summary>
public sealed class TorchTrainingEngine
{
    private readonly IDatasetReader _reader;
    private readonly TimeProvider _time;
    private readonly TorchTrainingOptions _options;
    private readonly IInferenceEngine? _reference;
    private readonly TableCache _tables = new();

    /// <summary>Creates the engine. LibTorch is loaded by the first run.</summary>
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
            torch.set_num_threads(job.Threads);

        var plan = TrainingPlanner.Plan(
            DocumentFrequencies.Fit(
                job.ParseConfig(File.OpenRead),
                _reader,
                job,
                new WorkerPulse(BudgetOf(job), observer),
                activity => new(observer, _time, activity, job.Dataset.Rows)
            ),
            job.Dataset,
            dataDecides: job.DataDecides,
            start: StartWeights.Read(job.Start)
        );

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
            return TrainAlone(job, plan, embeddings, observer, diagnosis, rounds, events) with
            {
                EmbeddingSeconds = embeddings.Seconds,
            };
        }
        catch (Exception e) when (e is InvalidInputException or OperationCanceledException)
        {
            // A run that diverged or was cancelled needs its findings most.
            diagnosis?.Complete([]);
            throw;
        }
    }

    private TrainingOutcome TrainAlone(
        TrainingJob job,
        TrainingPlan plan,
        FrozenEmbeddings embeddings,
        ITrainingObserver observer,
        RunDiagnosis? diagnosis,
        ITrainingRounds? rounds,
        ITrainingEvents? events
    )
    {
        var batcher = new Lazy<MicroBatcher>(() =>
        {
            torch.set_num_threads(Math.Max(job.Threads, plan.Trainer.Threads));
            return new MicroBatcher(_options.OpenDevice(job.Device), _options.AfterForward)
            {
                Pulse = observer.OnActivity,
                NeverSplits = plan.Model.Graph?.Objective?.IsBatchLevel == true,
            };
        });
        var isFitted =
            plan is { Online: null, Privacy: null }
            && (
                plan.Model.Trees is not null
                || plan.Members.Count > 0
                || plan.CrossValidation is not null
            );

        // Trees and fitted linear models need no torch.
        if (!isFitted || plan.NeedsTorch() || plan.Members.Any(member => member.Plan.NeedsTorch()))
            _ = batcher.Value;

        var cache = _tables.For(job, plan, BudgetOf(job));
        using var placement = new TablePlacement(job, plan, BudgetOf(job), observer);
        var loader = new TableLoader(_reader, placement)
        {
            Embeddings = embeddings,
            Images = job.OpenImages(),
            StartProgress = () => new(observer, _time, "loading", job.Dataset.Rows),
        };
        Directory.CreateDirectory(job.ScratchDirectory);
        var preflights = GraphPreflight.For(job, plan, BudgetOf(job), () => batcher.Value.Device);
        preflights.ForEach(preflight => preflight.CheckWeights());
        plan = plan with
        {
            Notes =
            [
                .. plan.Notes,
                .. preflights.SelectMany(preflight => preflight.Notes).Distinct(),
            ],
        };

        // Online training has no rows yet, and an error about private rows might reveal them.
        if (preflights.Count > 0 && plan is not { Online: null, Privacy: null })
            CheckGraph(SyntheticRows.Load(plan.Model));
        if (plan.Privacy is not null)
            return new PrivateTraining(job, plan, _reader, placement, observer).Run(
                _time,
                batcher.Value
            );

        var lossRecorder = new EpochLossRecorder(observer);
        var copies = new HoldoutCopies(plan, BudgetOf(job));
        IReadOnlyList<string> falseNegatives = [];
        Func<StepContext, NetworkRecorder>? record = diagnosis is null ? null : diagnosis.Record;
        using ITrainingAttempt trainer =
            plan.Online is not null
                ? new OnlineTrainer(
                    job,
                    plan,
                    TableLoader.None(plan.Model),
                    lossRecorder,
                    _time,
                    batcher.Value,
                    events!
                )
            : isFitted ? Fit()
            : plan.Model.IsKernel()
                ? new KernelTrainer(job, plan, Load(plan), lossRecorder, _time, batcher.Value)
            : plan.Trainer.Optimizer.Kind is OptimizerKind.Newton ? Solve(Load(plan))
            : new Trainer(
                job,
                plan,
                Load(plan),
                lossRecorder,
                _time,
                batcher.Value,
                rounds,
                record,
                LinearProbe.Fit
            );
        if (job.Part.Follows)
        {
            trainer.Follow(rounds!);
            return new TrainingOutcome
            {
                Progress = trainer.Progress,
                TrainingSeconds = trainer.Seconds,
            };
        }

        // Online training learns from events, not from the dataset's rows.
        using var leakage =
            job.IsTrial || plan.Online is not null
                ? null
                : new LeakageScan(_reader, job, plan, placement, BudgetOf(job), observer);
        if (!trainer.Run())
            return new TrainingOutcome
            {
                HandedOver = true,
                Paused = trainer.IsPaused,
                Evaluations = trainer.IsPaused ? trainer.Evaluate() : [],
                FoldScores = trainer.FoldScores,
                Progress = trainer.Progress,
                TrainingSeconds = trainer.Seconds,
            };
        var evaluations = trainer.Evaluate().WithKeys(KeyColumns.Of(plan, job.Dataset));
        var files = new ModelFiles(job.ScratchDirectory, plan.FileOf);
        FreedMemory.Release(preflights.Sum(preflight => preflight.FileBytes));
        trainer.Write(files);
        placement.Spill?.Release();
        var outcome = new TrainingOutcome
        {
            OnnxPath = There(files.OnnxPath),
            WeightsPath = There(files.WeightsPath),
            GoldenPath = There(files.GoldenPath),
            HeldOutPath = There(files.HeldOutPath),
            FitsInParallel = trainer.FitsInParallel,
            Length = trainer.Length,
            FoldScores = trainer.FoldScores,
            Signature = PlanSignature.Of(trainer.Model),
            Evaluations = evaluations,
            Progress = trainer.Progress,
            TrainingSeconds = trainer.Seconds,
            Warnings = leakage is null
                ? null
                :
                [
                    .. leakage.Complete(evaluations).Select(copies.Revise),
                    .. ThresholdTuning.Warnings(trainer.Model),
                ],
            Notes =
            [
                .. plan.Notes,
                .. placement.Notes,
                .. copies.Notes,
                .. preflights.Select(preflight => preflight.PaddingWarning).OfType<string>(),
                .. falseNegatives,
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
                    plan.Model.Trees is null ? lossRecorder.Losses : [],
                    trainer.Progress.Step
                ),
            ],
        };
        diagnosis?.Complete(evaluations);
        return outcome;

        static string There(string path) => File.Exists(path) ? path : "";

        TrainingTables Load(TrainingPlan part)
        {
            var tables = placement.SampleForScoring(
                copies.RemoveFrom(
                    loader.Load(
                        part.Model,
                        job.Dataset,
                        job.ShardPaths,
                        observer.Stop,
                        plan.Continuation,
                        plan.Trainer.Seed,
                        job.Part,
                        KeyColumns.Of(plan, job.Dataset)
                    )
                )
            );
            CheckGraph(tables);
            falseNegatives = FalseNegatives.Notes(plan, tables.Train);
            var quiet = new QuietObserver(observer, () => NetworkTrainer.InitialProgress);
            diagnosis?.Inspect(
                part,
                tables,
                new NetworkTrainer(job, quiet, _time, () => batcher.Value, record)
            );
            return tables;
        }

        // One check per run is enough, so resumed attempts and followers skip it, unless its warning would be lost.
        void CheckGraph(TrainingTables tables)
        {
            var mayWarn = plan.Model.Inputs.Any(input =>
                input.Transform is TensorTransform { IsPadValueSet: true }
            );
            if (job.Part.Follows || (job.ResumeFrom is not null && !mayWarn))
                return;

            foreach (var preflight in preflights)
                preflight.CheckRows(
                    tables,
                    _reference
                        ?? throw new InvalidOperationException(
                            "Training an imported graph needs a reference engine."
                        )
                );
        }

        TrainingTables LoadOnce(TrainingPlan part) =>
            cache.GetOrAdd(
                "tables",
                () => Load(part),
                tables => tables.Filled.Sum(table => table.Bytes)
            );

        NewtonTrainer Solve(TrainingTables tables)
        {
            var penalty = PenaltyTuning.Choose(plan, tables.Train, Beat);
            if (plan.Trainer.Optimizer.TunesPenalty)
                plan = plan with
                {
                    Trainer = plan.Trainer with
                    {
                        Optimizer = plan.Trainer.Optimizer with { Penalty = penalty },
                    },
                    Notes = [.. plan.Notes, PenaltyTuning.Describe(penalty)],
                };
            return new(job, plan, tables, lossRecorder, _time, batcher.Value);
        }

        void Beat()
        {
            observer.Stop.ThrowIfCancellationRequested();
            observer.OnActivity();
        }

        FittedTraining Fit() =>
            new(job, plan, LoadOnce, lossRecorder, _time, () => batcher.Value, record, cache);
    }
}
