using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>
/// The base of an attempt that trains one model on a dataset's own splits: the clock, checkpoints, threshold tuning and the evaluation of
/// each split. It does not use LibTorch.
/// </summary>
internal abstract class HoldOutAttempt : ITrainingAttempt
{
    private readonly TrainingJob _job;
    private readonly TimeProvider _time;
    private readonly CheckpointConfig _checkpoints;
    private readonly Continuation? _continuation;
    private readonly List<string> _warnings = [];
    private long _lastCheckpoint;

    private protected HoldOutAttempt(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time
    )
    {
        _job = job;
        _time = time;
        _checkpoints = plan.Checkpoints;
        Config = plan.Trainer;
        Tables = tables;
        Observer = observer;
        _continuation = plan.Continuation;
        Baselines =
            tables.Train.Rows == 0 ? [] : TargetBaselines.Of(plan.Model.Heads, tables.Train);
        Fingerprint = TrainingCheckpoint.FingerprintOf(job);
        Clock = new TrainingClock(time, job.TrainingSecondsBefore);
        _lastCheckpoint = time.GetTimestamp();
    }

    /// <summary>Steps done and to do.</summary>
    public abstract TrainingProgress Progress { get; }

    /// <summary>Seconds of training, earlier attempts included.</summary>
    public double Seconds => Clock.Seconds;

    public TrainerConfig Config { get; }

    protected TrainingTables Tables { get; }

    protected ITrainingObserver Observer { get; }

    /// <inheritdoc/>
    public abstract ModelPlan Model { get; protected set; }

    /// <summary>The best constant prediction of each output on the training rows; empty without any.</summary>
    protected IReadOnlyList<OutputBaseline> Baselines { get; }

    protected TrainingClock Clock { get; }

    /// <summary>Ties checkpoints to this run.</summary>
    protected string Fingerprint { get; }

    /// <summary>Trains to the end; false when it stopped after a checkpoint because the silo leaves.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    public abstract bool Run();

    /// <inheritdoc/>
    public virtual void Follow(Core.Training.Distributed.ITrainingRounds rounds) =>
        throw new NotSupportedException($"{GetType().Name} trains on one slot only.");

    /// <summary>Scores the model on every split that has rows.</summary>
    public virtual IReadOnlyList<Evaluation> Evaluate()
    {
        if (ThresholdTuning.IsNeeded(Model))
            Model = ThresholdTuning.Tune(Model, Score(Tables.Validation), "validation rows");

        var evaluations = new List<Evaluation>();
        foreach (var table in Tables.Filled)
        {
            var evaluation = Clock.Pause(() =>
                table == Tables.Judge ? ScoreParts(table) : Score(table).ToEvaluation(table)
            );
            // No constant predicts what an objective measures, so its baseline is the model before training.
            if (
                Model.Graph?.Objective is not null
                && table != Tables.Train
                && evaluation.Baseline.Count == 0
            )
                evaluation = evaluation with
                {
                    Baseline = Clock.Pause(() => WithStartWeights(() => Evaluate(table).Compute())),
                };

            evaluations.Add(evaluation);
            if (table == Tables.Test)
                Observer.OnProgress(Progress, [Point(table.Split, evaluation.Metrics)]);
        }
        return evaluations;
    }

    /// <summary>Notes for the user about how training went.</summary>
    public virtual IReadOnlyList<string> Notes => _warnings;

    public abstract void Write(ModelFiles files);

    public virtual void Dispose() { }

    private Evaluation ScoreParts(SplitTable table)
    {
        return table.Parts.Count == 1 && _continuation is null
            ? Score(table).ToEvaluation(table)
            : PerVersionEvaluation.Of(
                table,
                Model,
                _continuation,
                _job.Dataset,
                Scores,
                Before,
                _warnings
            );

        PerVersionScores Scores(int? since) =>
            PerVersionScores.Of(table, Model, since, Baselines, (part, into) =>
                Evaluate(table, part.Start, part.Rows, into)
            );

        PerVersionScores Before(int? since) => WithStartWeights(() => Scores(since));
    }

    /// <summary>Returns a split's reported scores, from weights that were not trained on it.</summary>
    protected virtual ModelMetrics Score(SplitTable table) => Evaluate(table);

    /// <summary>Scores the model as it is.</summary>
    protected ModelMetrics Evaluate(SplitTable table)
    {
        var metrics = new ModelMetrics(Model.Heads, Baselines);
        Evaluate(table, 0, table.Rows, [metrics]);
        return metrics;
    }

    /// <summary>Adds the model's predictions and losses for some rows to accumulators.</summary>
    protected abstract void Evaluate(
        SplitTable table,
        int first,
        int rows,
        IReadOnlyList<ModelMetrics> into
    );

    /// <summary>Runs a function while the model has the weights of its start version.</summary>
    protected virtual T WithStartWeights<T>(Func<T> score) =>
        throw new NotSupportedException($"{GetType().Name} trains from scratch only.");

    /// <summary>Adds a sentence to <see cref="Notes"/>, once.</summary>
    protected void AddNote(string note)
    {
        if (!_warnings.Contains(note))
            _warnings.Add(note);
    }

    /// <summary>Metrics at this step.</summary>
    protected MetricPoint Point(string series, IReadOnlyDictionary<string, double> values) =>
        new()
        {
            Step = Progress.Step,
            Epoch = Progress.Epoch,
            Series = series,
            ElapsedSeconds = Clock.Seconds,
            // JSON and charts cannot represent non-finite values.
            Values = values.Where(pair => double.IsFinite(pair.Value)).ToDictionary(),
        };

    /// <summary>Checks whether a checkpoint is due after this step.</summary>
    /// <param name="steps">The steps since the last check.</param>
    protected bool CheckpointIsDue(long steps = 1) =>
        (_checkpoints.EverySteps is { } every && Progress.Step % every < steps)
        || (
            _checkpoints.EverySeconds is { } seconds
            && _time.GetElapsedTime(_lastCheckpoint).TotalSeconds >= seconds
        );

    /// <summary>Writes a checkpoint and hands it over.</summary>
    protected void WriteCheckpoint(Func<TrainingCheckpoint> state)
    {
        var step = Progress.Step;
        var path = Path.Combine(_job.ScratchDirectory, $"checkpoint-{step:D10}.safetensors");
        Clock.Pause(() =>
        {
            state().Write(path, Model);
            FreedMemory.Collect(new FileInfo(path).Length);
            return path;
        });
        _lastCheckpoint = _time.GetTimestamp();
        Observer.OnCheckpoint(path, step);
    }
}
