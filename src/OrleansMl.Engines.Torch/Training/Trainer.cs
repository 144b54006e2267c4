using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Schedules;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Cpu;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Distributed;
using OrleansMl.Engines.Torch.Models;
using OrleansMl.Engines.Torch.Training.Recording;
using OrleansMl.Engines.Torch.Training.Steps;
using OrleansMl.Engines.Torch.WarmStart;
using OrleansMl.Updates.Numbers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Training;

/// <summary>
/// The training loop of one attempt. All randomness (order, dropout, augmentation) is a pure function of the seed and the epoch or step, so
/// every step is deterministic.
/// </summary>
internal sealed class Trainer : TrainingAttempt
{
    private readonly TrainingLength _length;
    private readonly Optimizer _optimizer;
    private readonly BatchAssembler _batches;
    private readonly StepMeter _meter;
    private readonly EarlyStopping? _earlyStopping;
    private readonly int[] _order;
    private readonly int[]? _rows;
    private readonly ShuffleBuffer? _buffer;
    private readonly Continuation? _continuation;
    private readonly HeadLoss _loss;
    private readonly Func<string, double> _multipliers;
    private readonly Consolidation? _consolidation;
    private readonly Distillation? _distillation;
    private readonly StepExtensions _extensions;
    private readonly NetworkRecorder? _recorder;
    private readonly CpuNetwork? _cpu;
    private readonly HeapTrimmer? _trimmer;
    private readonly TrainingPart _part;
    private readonly WorkersConfig? _workers;
    private readonly LeadingRounds? _rounds;
    private readonly string _folder;
    private readonly long _restoredSteps;
    private RoundParticipation _participation = RoundParticipation.None;
    private int _orderedEpoch;
    private long _step;
    private long _firstStep;
    private long _begun;
    private long _until;
    private long _rowsTrained;
    private long _stepsAtOnce = 1;

    public Trainer(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher,
        ITrainingRounds? rounds = null,
        Func<StepContext, NetworkRecorder>? record = null,
        Action<StepContext, ITrainingObserver>? initialize = null
    )
        : base(job, plan, tables, observer, time, batcher)
    {
        _part = job.Part;
        _workers = plan.Workers;
        _folder = job.ScratchDirectory;
        _rows = tables.Order;
        _continuation = plan.Continuation;
        _length = new TrainingLength(_rows?.Length ?? tables.Train.Rows, Config);
        _optimizer = Optimizer.Create(Config, Network.Parameters, Device);
        if (tables.Train.Spill is not null)
            _buffer = new ShuffleBuffer(tables.Train, _rows, plan.Model, _length, Config.Seed);
        _batches = new BatchAssembler(
            _buffer?.Table ?? tables.Train,
            plan.Model,
            Config.Augmentation,
            Config.Seed
        );
        _meter = new StepMeter(plan.Model.Heads);
        _earlyStopping = Config.EarlyStopping is { } stopping ? new EarlyStopping(stopping) : null;
        _order = _buffer is null ? new int[_length.Rows] : [];
        var present = _continuation?.Since is null
            ? null
            : tables.ClassesOfAllSlots ?? PresentClasses.Of(plan.Model, tables.Train);
        _loss = present is null ? Loss : new HeadLoss(plan.Model.Heads, Device, present);
        if (
            _continuation is { Consolidation: > 0 and var strength }
            && tables.Earlier is { Rows: > 0 }
        )
            _consolidation = new(Network, tables.Earlier, strength, Device, observer);
        if (_continuation is { Distillation: > 0 })
            _distillation = new(Network, plan, Device);
        var context = new StepContext(job, plan, tables, _length, Network, _loss, batcher);
        if (job is { ResumeFrom: null, Part.Follows: false })
            initialize?.Invoke(context, observer);
        _multipliers = EncoderDefaults.MultipliersOf(plan);
        if (plan.Model.RunsEncoders())
            _optimizer.SetShares(_multipliers);
        _extensions = new(context);
        _trimmer = Network is Network ? null : new();
        _recorder = record?.Invoke(context);
        if (rounds is not null && _workers is not null && !_part.Follows)
            _rounds = new LeadingRounds(
                rounds,
                Network.Parameters,
                _workers,
                _workers.StepsOf(_length.TotalSteps) * Config.BatchSize,
                _folder
            );
        if (Config.Optimizer.Keep && _continuation is not null)
            _restoredSteps = SavedOptimizerState.Read(
                _optimizer,
                Network.Parameters,
                _continuation,
                job.Start!
            );
        if (job.ResumeFrom is { } path)
            Restore(TrainingCheckpoint.Read(path, plan.Model, Slots, Fingerprint));

        var needsAutograd =
            _consolidation is not null
            || _distillation is not null
            || _extensions.Transform is not null;
        if (batcher.IsPlainCpu && !needsAutograd && Network is Network configured)
            _cpu = CpuNetwork.TryCreate(
                configured,
                (int)Math.Min(_length.BatchSize, _length.Rows),
                Math.Max(job.Threads, Config.Threads),
                present
            );
    }

    /// <summary>Steps done and to do.</summary>
    public override TrainingProgress Progress =>
        new()
        {
            // Report steps over all slots, since the slot count may change on resume.
            Step = _step * _part.Of,
            TotalSteps = _length.TotalSteps * _part.Of,
            Epoch = _length.EpochOf(Math.Max(0, _step - 1)),
            Epochs = Config.Epochs,
            ExamplesPerSecond = Clock.ExamplesPerSecond * _part.Of,
        };

    /// <inheritdoc/>
    public override int BestEpoch => Progress.Epoch - (_earlyStopping?.EpochsWithout ?? 0);

    /// <inheritdoc/>
    public override bool Run()
    {
        Observer.OnProgress(Progress, []);
        BeginRound();
        while (_step < _length.TotalSteps && _earlyStopping is not { Ended: true })
        {
            Observer.Stop.ThrowIfCancellationRequested();
            TakeStep();
            if (_step % Config.LogEverySteps == 0 || _step == _length.TotalSteps)
                ReportStep();
            var isWhole = EndRound();
            if (_step % _length.StepsPerEpoch == 0 || _step == _length.TotalSteps)
                EndEpoch();
            if (!isWhole)
                continue;
            if (Observer.HandOverRequested)
            {
                WriteCheckpoint(ToCheckpoint);
                return false;
            }
            if (_step < _length.TotalSteps && CheckpointIsDue(_stepsAtOnce))
                WriteCheckpoint(ToCheckpoint);
        }

        // Cross-validation keeps the trainer of every fold.
        _cpu?.Dispose();
        if (_earlyStopping?.BestWeights is { } best)
            Network.Parameters.Set(best);
        _recorder?.Probe(_step);
        NeutralValues.Set(Network, Tables.Train, _part.Of == 1, _continuation?.Weights);
        return true;
    }

    /// <inheritdoc/>
    public override void Follow(ITrainingRounds rounds)
    {
        _firstStep = -1;
        new FollowedRounds(rounds, Network.Parameters, _workers!, _part.Place, _folder).Run(
            round =>
            {
                _step = round.Step;
                _rowsTrained = 0;
                if (_firstStep < 0)
                    _firstStep = _step;
                while (_step < round.Until)
                {
                    Observer.Stop.ThrowIfCancellationRequested();
                    TakeStep();
                }
                _meter.EndInterval();
                Observer.OnProgress(Progress, []);
                return _rowsTrained;
            },
            Observer.Stop
        );
    }

    /// <inheritdoc/>
    public override IReadOnlyList<string> Notes => [.. WorkerNotes(), .. base.Notes];

    /// <inheritdoc/>
    public override void Write(ModelFiles files) =>
        files.Write(
            Network,
            Tables,
            Batcher,
            Config.Optimizer.Keep
                ? SavedOptimizerState.Write(_optimizer, Network.Parameters, OptimizerStep - 1)
                : null
        );

    public override void Dispose()
    {
        _cpu?.Dispose();
        _extensions.Dispose();
        _distillation?.Dispose();
        _consolidation?.Dispose();
        if (_loss != Loss)
            _loss.Dispose();
        _batches.Dispose();
        _optimizer.Dispose();
        base.Dispose();
    }

    private IEnumerable<string> WorkerNotes()
    {
        if (_workers is { Count: var wanted } && _part.Of < wanted)
            yield return $"Trained with {_part.Of} of the {wanted} requested workers, because no more slots were free when training started or last resumed.";
        if (_part.Of > 1)
            yield return $"The training rows were divided among {_part.Of} workers. Only the first worker's {Tables.Train.Rows:N0} rows were used to compute the training scores and to fit the baseline. Validation and test rows were not divided.";
        if (_participation.Describe() is { } missed)
            yield return missed;
    }

    private void TakeStep()
    {
        using var scope = torch.NewDisposeScope();
        BeginEpoch();
        var random = SplitMix64.For(
            Config.Seed,
            RandomPurpose.Dropout,
            (_step * _part.Of) + _part.Place
        );
        long? seed = Network.HasDropout ? (long)(random.Next() >> 1) : null;

        var batch = _batches.Assemble(NextRows(), _step);
        if (_cpu is null)
            StepWithAutograd(batch, seed);
        else
            StepWithKernels(_cpu, batch, seed);
    }

    private void StepWithAutograd(Batch batch, long? seed)
    {
        var there = batch.To(Device);
        there = _extensions.Transform?.Apply(there, _step) ?? there;
        var (loss, outputs) = Batcher.Backward(Network, there, seed, all => Objective(all, there));
        _recorder?.BeforeUpdate(_step + 1, loss.item<float>());
        _optimizer.Step(RateAt(_step), OptimizerStep);
        EndStep(batch.Rows);
        _meter.Add(_step, loss, outputs, batch);
        _trimmer?.AfterStep();
    }

    private void StepWithKernels(CpuNetwork network, Batch batch, long? seed)
    {
        var loss = network.Backward(batch, seed);
        _recorder?.BeforeUpdate(_step + 1, loss, network);
        ((SpanOptimizer)_optimizer).Step(network.Gradients, RateAt(_step), OptimizerStep);
        EndStep(batch.Rows);
        _meter.Add(_step, loss, network.Outputs, batch);
    }

    /// <summary>The next step as the optimizer counts it. A slot that joined later counts only its own steps and the restored ones.</summary>
    private long OptimizerStep => _restoredSteps + _step - _firstStep + 1;

    private double RateAt(long step) =>
        LearningRateSchedule.At(Config.Schedule, Config.Optimizer.LearningRate, step, _length);

    private void EndStep(int rows)
    {
        _step++;
        _rowsTrained += rows;
        Clock.Count(rows);
        _recorder?.AfterUpdate(_step);
    }

    private (torch.Tensor Loss, torch.Tensor Cost) Objective(
        IReadOnlyList<torch.Tensor> outputs,
        Batch batch
    )
    {
        var loss = _loss.Of(outputs, batch);
        var cost = loss;
        if (_consolidation is not null)
            cost += _consolidation.Cost();
        if (_distillation is not null)
            cost += _distillation.Cost(outputs, batch, Batcher);
        return (loss, cost);
    }

    /// <summary>Lets the other slots begin from the same weights.</summary>
    private void BeginRound()
    {
        if (_rounds is null || _step >= _length.TotalSteps)
            return;
        // Each epoch ends with an aggregation, whose result is evaluated.
        var epochEnd = ((_step / _length.StepsPerEpoch) + 1) * _length.StepsPerEpoch;
        _until = Math.Min(
            Math.Min(_step + _workers!.StepsOf(_length.TotalSteps), epochEnd),
            _length.TotalSteps
        );
        _begun = _step;
        _rowsTrained = 0;
        _rounds.Open(_step, _until);
    }

    /// <summary>Ends the round if it is due. Returns whether the network now holds the aggregated weights.</summary>
    private bool EndRound()
    {
        if (_rounds is null)
            return true;
        if (_step < _until)
            return false;
        _rounds.Close(_rowsTrained, Observer.Stop);
        _participation = _participation.Add(_rounds.FindAbsent(_part.Of), _until - _begun);
        _stepsAtOnce = (_until - _begun) * _part.Of;
        // The others train while this slot scores.
        BeginRound();
        return true;
    }

    /// <summary>The state slots checkpointed with the weights.</summary>
    private IReadOnlyList<string> Slots =>
        _rounds is null ? _optimizer.Slots : [.. _optimizer.Slots, LeadingRounds.Slot];

    private int BufferRows => _buffer?.Table.Rows ?? 0;

    /// <summary>Shuffles the rows and sets the layers' learning rates if the next step is in another epoch.</summary>
    private void BeginEpoch()
    {
        var epoch = _length.EpochOf(_step);
        if (epoch == _orderedEpoch)
            return;

        // A shuffle buffer has an order of its own, and this one is empty.
        EpochOrder.Write(Config.Seed, epoch, _order);
        if (_rows is not null)
        {
            for (var i = 0; i < _order.Length; i++)
                _order[i] = _rows[_order[i]];
        }
        _orderedEpoch = epoch;
        if (_continuation is null)
            return;

        var rates = _continuation.Rates;
        _optimizer.SetShares(name => rates.Of(name, epoch) * _multipliers(name));

        // Restored moments are not zero, so a frozen parameter continues from them.
        if (_restoredSteps == 0)
            _optimizer.SetDelays(name =>
                (rates.FrozenEpochs(name) * _length.StepsPerEpoch) - _firstStep
            );
    }

    private ReadOnlySpan<int> NextRows()
    {
        if (_buffer is not null)
            return _buffer.RowsOf(_step);

        var (start, count) = _length.RowsOf(_step);
        return _order.AsSpan((int)start, count);
    }

    private void ReportStep()
    {
        var metrics = _meter.EndInterval();
        metrics["learning_rate"] = RateAt(_step - 1);
        if (_rounds?.Slots is { } slots)
            metrics["slots"] = slots;
        if (Batcher.TrainingLimit is { } limit)
            metrics["micro_batch_size"] = limit;
        Observer.OnProgress(Progress, [Point("step", metrics)]);
    }

    private void EndEpoch()
    {
        var points = new List<MetricPoint> { Point("train", _meter.EndEpoch()) };
        if (Tables.Validation.Rows > 0)
        {
            var metrics = Clock.Pause(() => Evaluate(Tables.Validation)).Compute();
            points.Add(Point("validation", metrics));
            if (metrics.TryGetValue(MetricNames.Loss, out var loss))
                _recorder?.AddValidationLoss(loss);
            _earlyStopping?.Observe(metrics, Network.Parameters.ToArrays);
        }
        Observer.OnProgress(Progress, points);
    }

    private TrainingCheckpoint ToCheckpoint() =>
        new()
        {
            Header = new CheckpointHeader
            {
                Format = CheckpointHeader.CurrentFormat,
                Fingerprint = Fingerprint,
                Step = _step * _part.Of,
                Seed = Config.Seed,
                BufferRows = BufferRows,
                Interval = _meter.Interval,
                Epoch = _meter.Epoch,
                Best = _earlyStopping?.Best,
                EpochsWithout = _earlyStopping?.EpochsWithout ?? 0,
                History = _recorder?.History,
                Participation = _rounds is null ? null : _participation,
            },
            Model = Network.Parameters.ToArrays(),
            Optimizer = Slots.ToDictionary(
                slot => slot,
                slot => slot == LeadingRounds.Slot ? _rounds!.ReadVelocity() : _optimizer.Peek(slot)
            ),
            Best = _earlyStopping?.BestWeights,
        };

    private void Restore(TrainingCheckpoint checkpoint)
    {
        // The order of a distributed run also changes with its number of slots.
        if (checkpoint.Header.BufferRows != BufferRows && _workers is null)
            AddNote(
                "The run was resumed under another memory limit, which changed the order of the training rows. The model's weights therefore differ from those of an uninterrupted run."
            );

        _step = checkpoint.Header.Step / _part.Of;
        _participation = checkpoint.Header.Participation ?? RoundParticipation.None;
        Network.Parameters.Set(checkpoint.Model);
        foreach (var (slot, values) in checkpoint.Optimizer)
        {
            if (slot == LeadingRounds.Slot)
                _rounds!.WriteVelocity(values);
            else
                _optimizer.Write(slot, values);
        }
        _recorder?.Restore(checkpoint.Header.History);
        _meter.Restore(checkpoint.Header.Interval, checkpoint.Header.Epoch);
        _earlyStopping?.Restore(
            checkpoint.Header.Best,
            checkpoint.Header.EpochsWithout,
            checkpoint.Best
        );
    }
}
