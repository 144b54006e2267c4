using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.WarmStart;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>The base of a network's training attempt: the logic that all fitting methods share, from initialization to export.</summary>
internal abstract class TrainingAttempt : ITrainingAttempt
{
    private readonly TrainingJob _job;
    private readonly TimeProvider _time;
    private readonly CheckpointConfig _checkpoints;
    private readonly Evaluator _evaluator;
    private readonly IReadOnlyList<OutputBaseline> _baselines;
    private readonly Continuation? _continuation;
    private readonly IReadOnlyList<float[]> _start = [];
    private readonly List<string> _warnings = [];
    private long _lastCheckpoint;

    private protected TrainingAttempt(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher
    )
    {
        _job = job;
        _time = time;
        _checkpoints = plan.Checkpoints;
        Config = plan.Trainer;
        Tables = tables;
        Observer = observer;
        Batcher = batcher;
        Network = TrainableModel.Create(plan, Device);
        _continuation = plan.Continuation;
        if (_continuation is not null)
            _start = StartWeights.Set(Network, _continuation, job.Start!);
        Loss = new HeadLoss(plan.Model.Heads, Device);
        _baselines =
            tables.Train.Rows == 0 ? [] : TargetBaselines.Of(plan.Model.Heads, tables.Train);
        _evaluator = new Evaluator(Network, Loss, batcher, _baselines, Config);
        Fingerprint = TrainingCheckpoint.FingerprintOf(job);
        Clock = new TrainingClock(time, job.TrainingSecondsBefore);
        _lastCheckpoint = time.GetTimestamp();
    }

    /// <summary>Steps done and to do.</summary>
    public abstract TrainingProgress Progress { get; }

    /// <summary>The epoch whose weights are kept, from 1.</summary>
    public virtual int BestEpoch => 1;

    /// <summary>Seconds of training, earlier attempts included.</summary>
    public double Seconds => Clock.Seconds;

    public TrainerConfig Config { get; }

    protected TrainingTables Tables { get; }

    protected ITrainingObserver Observer { get; }

    public torch.Device Device => Batcher.Device;

    /// <summary>Runs batches through the network.</summary>
    public MicroBatcher Batcher { get; }

    public TrainableModel Network { get; }

    /// <inheritdoc/>
    public ModelPlan Model => Network.Plan;

    protected HeadLoss Loss { get; }

    protected TrainingClock Clock { get; }

    /// <summary>Ties checkpoints to this run.</summary>
    protected string Fingerprint { get; }

    /// <summary>Trains to the end; false when it stopped after a checkpoint because the silo leaves.</summary>
    /// <exception cref="OperationCanceledException">The observer asked to stop.</exception>
    public abstract bool Run();

    /// <inheritdoc/>
    public virtual void Follow(Core.Training.Distributed.ITrainingRounds rounds) =>
        throw new NotSupportedException($"{GetType().Name} trains on one slot only.");

    /// <summary>Scores the network on every split that has rows.</summary>
    public virtual IReadOnlyList<Evaluation> Evaluate()
    {
        if (ThresholdTuning.IsNeeded(Model))
            Network.Plan = ThresholdTuning.Tune(Model, Score(Tables.Validation), "validation rows");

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

    public virtual void Write(ModelFiles files) => files.Write(Network, Tables, Batcher);

    public virtual void Dispose()
    {
        Loss.Dispose();
        Network.Dispose();
    }

    private Evaluation ScoreParts(SplitTable table)
    {
        return table.Parts.Count == 1 && _continuation is null
            ? Score(table).ToEvaluation(table)
            : PerVersionEvaluation.Of(
                table,
                Network.Plan,
                _continuation,
                _job.Dataset,
                Scores,
                Before,
                _warnings
            );

        PerVersionScores Scores(int? since) =>
            PerVersionScores.Of(table, Network.Plan, since, _baselines, (part, into) =>
                _evaluator.Evaluate(table, part.Start, part.Rows, into, Observer.Stop)
            );

        PerVersionScores Before(int? since) => WithStartWeights(() => Scores(since));
    }

    private T WithStartWeights<T>(Func<T> score)
    {
        var trained = Network.Parameters.ToArrays();
        Network.Parameters.Set(
            StartWeights.SuppressNewClasses(Network.Plan, _continuation!, _start)
        );
        var scores = score();
        Network.Parameters.Set(trained);

        return scores;
    }

    /// <summary>Returns a split's reported scores, from weights that were not trained on it.</summary>
    protected virtual ModelMetrics Score(SplitTable table) => Evaluate(table);

    /// <summary>Scores the network as it is.</summary>
    protected ModelMetrics Evaluate(SplitTable table) => _evaluator.Evaluate(table, Observer.Stop);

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
            state().Write(path, Network.Plan);
            FreedMemory.Collect(new FileInfo(path).Length);
            return path;
        });
        _lastCheckpoint = _time.GetTimestamp();
        Observer.OnCheckpoint(path, step);
    }
}
