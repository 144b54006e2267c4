using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Privacy;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Privacy;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Privacy;

/// <summary>
/// The training loop of DP-SGD. It is separate from <see cref="Trainer"/> so that nothing which observes ordinary training can see its rows.
/// </summary>
/// <remarks>
/// A crash costs no privacy. Nothing that depends on the training rows leaves the process between checkpoints, so the lost steps were
/// never revealed, and the next attempt repeats them with new noise.
/// </remarks>
internal sealed class PrivateTrainer : TrainingAttempt
{
    // The accountant takes far longer than an epoch of a small table, so it runs only about this many times.
    private const int EpsilonReports = 20;

    private readonly TrainingPlan _plan;
    private readonly PrivacyPlan _privacy;
    private readonly Optimizer _optimizer;
    private readonly NoisyGradients _gradients;
    private long _step;

    public PrivateTrainer(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher
    )
        : base(job, plan, tables, observer, time, batcher)
    {
        _plan = plan;
        _privacy = plan.Privacy!;
        _optimizer = Optimizer.Create(Config, Network.Parameters, Device);
        _gradients = new NoisyGradients(plan, tables.Train, Network, Loss, Device);
        if (job.ResumeFrom is { } path)
            Restore(TrainingCheckpoint.Read(path, plan.Model, _optimizer.Slots, Fingerprint));
    }

    /// <inheritdoc/>
    public override TrainingProgress Progress =>
        new()
        {
            Step = _step,
            TotalSteps = Length.TotalSteps,
            Epoch = Length.EpochOf(Math.Max(0, _step - 1)),
            Epochs = Config.Epochs,
            ExamplesPerSecond = Clock.ExamplesPerSecond,
        };

    private TrainingLength Length => _privacy.Length;

    /// <inheritdoc/>
    public override bool Run()
    {
        Observer.OnProgress(Progress, []);
        while (_step < Length.TotalSteps)
        {
            Observer.Stop.ThrowIfCancellationRequested();
            Observer.OnActivity();
            var rate = TakeStep();
            var isLast = _step == Length.TotalSteps;
            if (_step % Config.LogEverySteps == 0 || isLast)
                Report("step", new Dictionary<string, double> { ["learning_rate"] = rate });
            if (_step % Length.StepsPerEpoch == 0 || isLast)
                EndEpoch();

            if (Observer.HandOverRequested)
            {
                WriteCheckpoint(ToCheckpoint);
                return false;
            }
            if (!isLast && CheckpointIsDue())
                WriteCheckpoint(ToCheckpoint);
        }
        return true;
    }

    /// <inheritdoc/>
    public override IReadOnlyList<Evaluation> Evaluate()
    {
        if (!Model.Heads.All(PrivateMetrics.CanScore))
            return [];

        // The scores are not reported as points: only an attempt whose result is accepted may reveal them.
        var scorer = new PrivateEvaluator(Network, Batcher, Config.EvaluationBatchSize);
        return
        [
            .. new[] { Tables.Validation, Tables.Test }
                .Select(table =>
                    scorer
                        .Score(table, Observer)
                        .Release(
                            table.Split,
                            _privacy.Guarantee.Epsilon - _privacy.CountEpsilon,
                            new SecureRandom()
                        )
                )
                .OfType<Evaluation>(),
        ];
    }

    /// <summary>Writes the model. Its golden inputs are stored with it, so they are made up.</summary>
    public override void Write(ModelFiles files) =>
        files.Write(Network, SyntheticRows.Load(Model), Batcher);

    public override void Dispose()
    {
        _gradients.Dispose();
        _optimizer.Dispose();
        base.Dispose();
    }

    private double TakeStep()
    {
        using var scope = torch.NewDisposeScope();
        if (_plan.Continuation is { } continuation)
        {
            _optimizer.SetShares(name => continuation.Rates.Of(name, Length.EpochOf(_step)));
            _optimizer.SetDelays(name =>
                continuation.Rates.FrozenEpochs(name) * Length.StepsPerEpoch
            );
        }

        _gradients.Set();
        var rate = LearningRateSchedule.At(
            Config.Schedule,
            Config.Optimizer.LearningRate,
            _step,
            Length
        );
        _optimizer.Step(rate, ++_step);
        Clock.Count((int)_gradients.ExpectedRows);
        return rate;
    }

    private void EndEpoch()
    {
        Tables.Train.Spill?.Release();
        if (!Network.Parameters.ToArrays().All(values => values.All(float.IsFinite)))
            throw new InvalidInputException(
                $"The weights at step {_step} are not finite: training has diverged. Lower trainer.optimizer.learning_rate."
            );

        var epochsPerReport = Math.Max(
            1,
            Length.TotalSteps / Length.StepsPerEpoch / EpsilonReports
        );
        if (_step == Length.TotalSteps || _step / Length.StepsPerEpoch % epochsPerReport == 0)
            ReportEpsilon();
    }

    private void ReportEpsilon()
    {
        var guarantee = _privacy.Guarantee;
        var spent = PldAccountant
            .Empty.Add(guarantee.NoiseMultiplier, guarantee.SamplingRate, _step)
            .Epsilon(guarantee.Delta);
        Report(
            "train",
            new Dictionary<string, double> { ["epsilon"] = spent + _privacy.CountEpsilon }
        );
    }

    private void Report(string series, IReadOnlyDictionary<string, double> values) =>
        Observer.OnProgress(Progress, [Point(series, values)]);

    private TrainingCheckpoint ToCheckpoint() =>
        new()
        {
            Header = new CheckpointHeader
            {
                Format = CheckpointHeader.CurrentFormat,
                Fingerprint = Fingerprint,
                Step = _step,
                Seed = Config.Seed,
                Interval = StepSums.Empty(0),
                Epoch = StepSums.Empty(0),
            },
            Model = Network.Parameters.ToArrays(),
            Optimizer = _optimizer.Slots.ToDictionary(slot => slot, _optimizer.Read),
        };

    private void Restore(TrainingCheckpoint checkpoint)
    {
        _step = checkpoint.Header.Step;
        Network.Parameters.Set(checkpoint.Model);
        foreach (var (slot, values) in checkpoint.Optimizer)
            _optimizer.Write(slot, values);
    }
}
