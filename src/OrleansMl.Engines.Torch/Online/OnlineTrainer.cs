using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Online;
using OrleansMl.Engines.Torch.Acceleration;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Numbers;
using TorchSharp;

namespace OrleansMl.Engines.Torch.Online;

/// <summary>
/// Trains on events as they arrive, scoring each before training on it. The topic position is checkpointed with the weights, so a resumed model
/// has seen exactly the events before that position.
/// </summary>
internal sealed class OnlineTrainer : TrainingAttempt
{
    private const int MaxAtOnce = 256;
    private const int MaxNamedColumns = 10;
    private const double FirstSteps = 50;

    private readonly TrainingJob _job;
    private readonly TrainingPlan _plan;
    private readonly OnlineConfig _config;
    private readonly ITrainingEvents _events;
    private readonly Optimizer _optimizer;
    private readonly StepMeter _meter;
    private readonly OnlineBaseline _baseline;
    private readonly PastWeights _past;
    private readonly PublishedWeights? _published;
    private readonly GraphEventFilter _filter;
    private readonly EventScreen _screen;
    private readonly Dictionary<string, long> _absent = [];
    private TrainingTables _tables;
    private string _position;
    private long _eventsConsumed;
    private long _step;
    private long _reported;
    private long _gone;
    private long _unread;
    private string? _firstUnread;

    public OnlineTrainer(
        TrainingJob job,
        TrainingPlan plan,
        TrainingTables tables,
        ITrainingObserver observer,
        TimeProvider time,
        MicroBatcher batcher,
        ITrainingEvents events
    )
        : base(job, plan, tables, observer, time, batcher)
    {
        _job = job;
        _plan = plan;
        _config = plan.Online!;
        _events = events;
        _tables = tables;
        _optimizer = Optimizer.Create(Config, Network.Parameters, Device);
        if (plan.Continuation is { Rates: var rates })
            _optimizer.SetShares(name => rates.Of(name, epoch: 1));
        _meter = new StepMeter(plan.Model.Heads);
        _baseline = new OnlineBaseline(plan.Model.Heads);
        _past = new PastWeights(Network, Evaluate);
        _published = job.Start is WarmStartInput ? new PublishedWeights(Network.Parameters) : null;
        _filter = new GraphEventFilter(plan);
        _screen = new EventScreen(plan.Model, job.Dataset);
        _position = _config.From;
        if (job.ResumeFrom is { } path)
            Restore(TrainingCheckpoint.Read(path, plan.Model, _optimizer.Slots, Fingerprint));
    }

    /// <inheritdoc/>
    public override TrainingProgress Progress =>
        new()
        {
            Step = EventsBefore + _eventsConsumed,
            TotalSteps = _config.Events ?? Math.Max(1, EventsBefore + _eventsConsumed),
            Epoch = 1,
            Epochs = 1,
            ExamplesPerSecond = Clock.ExamplesPerSecond,
        };

    /// <inheritdoc/>
    public override bool Run()
    {
        Observer.OnProgress(Progress, []);
        while (true)
        {
            Observer.Stop.ThrowIfCancellationRequested();
            var every = _config.VersionEvery;
            var events = (_config.Events ?? long.MaxValue) - EventsBefore;
            // Publish at the same event counts regardless of interruptions, so that the run recognizes a repeated version.
            var max = Math.Min(every - (_eventsConsumed % every), events - _eventsConsumed);
            max = Math.Min(max, _config.Window - (_eventsConsumed % _config.Window));
            var received = _events.Next(_position, (int)Math.Min(MaxAtOnce, max), Observer.Stop);
            if (received.Rows.Count > 0)
                TrainOnEvents(received.Rows);
            _position = received.Next;
            _gone += received.Gone;
            // No checkpoint here: an attempt resumed from it would have no events left to verify the exported model with.
            if (_eventsConsumed == events)
            {
                _published?.Choose();
                return true;
            }
            var isVersionDue = received.Rows.Count > 0 && _eventsConsumed % every == 0;
            if (isVersionDue)
                Publish();
            if (Observer.HandOverRequested)
            {
                // Before the first event, the silo keeps the position.
                if (_eventsConsumed > 0)
                    WriteCheckpoint(ToCheckpoint);
                return false;
            }
            // A version's events may expire or be erased before a crash, so a replay could not restore what it has learned.
            if (isVersionDue || (received.Rows.Count > 0 && CheckpointIsDue(received.Rows.Count)))
                WriteCheckpoint(ToCheckpoint);
        }
    }

    /// <summary>Describes how the events were used.</summary>
    public override IReadOnlyList<string> Notes =>
        [
            EventsTrained == _eventsConsumed
                ? $"Trained on {_eventsConsumed:N0} events from {_config.Topic}."
                : $"Trained on {EventsTrained:N0} of {_eventsConsumed:N0} events from {_config.Topic}; the others have a missing or unknown value for {Labels}{OrInvalidInput}.",
            .. _gone == 0
                ? []
                : (string[])
                    [
                        $"{Plurals.Count(_gone, "event was", "events were")} skipped because topic {_config.Topic} deleted {(_gone == 1 ? "it before training reached it" : "them before training reached them")}. Increase the topic's retention.",
                    ],
            .. _unread == 0
                ? []
                : (string[])
                    [
                        _plan.Model.Graph is null
                            ? $"{_unread:N0} event values could not be parsed, so their events were skipped; the first was: {_firstUnread}."
                            : $"{_unread:N0} event values could not be parsed or are not valid inputs of the graph; the first was: {_firstUnread}.",
                    ],
            .. DescribeAbsentInputs(),
            .. _screen.Notes,
            .. _published is { WereKept: true }
                ? (string[])
                    [
                        "This version keeps the previous weights, because the weights in training have not predicted the events significantly better. The scores describe the weights in training.",
                    ]
                : [],
            .. _plan
                .Model.Heads.Where(head => head.Threshold is not null)
                .Select(head =>
                    $"{ThresholdTuning.Describe(head.Name, head.Threshold!)} However, the accuracy that this run reports is measured at the default threshold of 0.5."
                ),
            .. _baseline.NotesOn(Evaluate()[0]),
        ];

    /// <summary>Returns the prequential scores: each event is scored before it is trained on.</summary>
    public override IReadOnlyList<Evaluation> Evaluate() =>
        [
            _baseline.AddTo(
                new Evaluation
                {
                    Split = "test",
                    Examples = EventsTrained,
                    Metrics = _meter.GetEpochMetrics(),
                }
            ),
        ];

    /// <inheritdoc/>
    /// <exception cref="InvalidInputException">No event could be trained on.</exception>
    public override void Write(ModelFiles files)
    {
        if (EventsTrained == 0)
            throw new InvalidInputException(NoUsableEvent);
        if (_published is null)
            files.Write(Network, _tables, Batcher);
        else
            _published.Use(() => files.Write(Network, _tables, Batcher));
    }

    /// <summary>The number of events scored and trained on.</summary>
    private long EventsTrained => _meter.Epoch.Rows + _meter.Interval.Rows;

    private long EventsBefore => _job.EventsBefore ?? 0;

    private string NoUsableEvent =>
        $"None of the first {_eventsConsumed:N0} events from {_config.Topic} could be used for training. Each of them has a missing value or an unknown class in a target column ({Labels}){OrInvalidInput}. Events must be JSON objects with the columns of {_job.Dataset.Id}.";

    private string Labels =>
        string.Join(" and ", _plan.Model.Heads.Select(head => $"'{head.Column}'"));

    private string OrInvalidInput =>
        (
            _plan.Model.Graph is not null ? ", or a missing or invalid input"
            : _unread > 0 ? ", or a malformed value"
            : ""
        ) + (_screen.HasOutliers ? ", or an outlier" : "");

    public override void Dispose()
    {
        _optimizer.Dispose();
        _published?.Dispose();
        base.Dispose();
    }

    private IEnumerable<string> DescribeAbsentInputs()
    {
        if (_absent.Count == 0)
            yield break;

        var named = _absent
            .OrderByDescending(column => column.Value)
            .ThenBy(column => column.Key, StringComparer.Ordinal)
            .Take(MaxNamedColumns)
            .Select(column => $"{column.Value:N0} for '{column.Key}'");
        var more =
            _absent.Count > MaxNamedColumns ? $", and {_absent.Count - MaxNamedColumns} more" : "";
        yield return $"Absent or null inputs were treated as missing. Number of events (out of {_eventsConsumed:N0}) that lacked each input: {string.Join(", ", named)}{more}. Field names in events are case-sensitive and must match the column names of {_job.Dataset.Id}.";

        foreach (
            var origin in _plan
                .Model.Inputs.Where(input => _absent.ContainsKey(input.Column))
                .Select(input => input.Source?.Feature)
                .OfType<FeatureOrigin>()
                .DistinctBy(origin => origin.View)
        )
            yield return $"A feature of {origin.View} is missing if the event lacks {string.Join(" or ", origin.Keys.Select(key => $"'{key}'"))}, or if the view had no value for that key at the event's time.";
    }

    private void TrainOnEvents(IReadOnlyList<string> events)
    {
        var rows = new EventRowReader(events, _plan.Model.Heads, _filter, _screen);
        // Count unusable events too, since the position advances past them.
        _eventsConsumed += events.Count;
        var loaded = new TableLoader(rows).LoadKnown(
            _plan.Model,
            rows.CreateManifest(_job.Dataset),
            Observer.Stop
        );
        _unread += rows.Unread;
        _firstUnread ??= rows.FirstUnread;
        foreach (var (column, absent) in rows.Absent)
        {
            if (absent > 0 && _plan.Model.Inputs.Any(input => input.Column == column))
                _absent[column] = _absent.GetValueOrDefault(column) + absent;
        }
        if (loaded is not { } tables)
            return;
        _tables = tables;
        using var batches = new BatchAssembler(tables.Train, _plan.Model);
        var places = Enumerable.Range(0, tables.Train.Rows).ToArray();
        Queue<double> publishedLosses = [];
        _published?.Use(() =>
        {
            foreach (var chunk in places.Chunk(Config.BatchSize))
                publishedLosses.Enqueue(
                    MeasureLoss(batches.Assemble(chunk, _step + publishedLosses.Count))
                );
        });
        for (var start = 0; start < places.Length; start += Config.BatchSize)
        {
            var count = Math.Min(Config.BatchSize, places.Length - start);
            double[] before = [.. _meter.Interval.Scores];
            var batch = batches.Assemble(places.AsSpan(start, count), _step);
            // The step's own loss includes dropout, so it is not comparable.
            _published?.Add(publishedLosses.Dequeue() - MeasureLoss(batch));
            TakeStep(batch);
            double[] scores = [.. _meter.Interval.Scores.Select((sum, i) => sum - before[i])];
            _baseline.Add(tables.Train, places.AsSpan(start, count), scores);
        }
        _past.Add(tables.Train);
        if (_eventsConsumed / _config.Window == _reported / _config.Window)
            return;
        _reported = _eventsConsumed;
        Observer.OnProgress(Progress, [Point("validation", _meter.EndInterval())]);
        if (_past.EndWindow())
            _optimizer.Reset();
    }

    private double MeasureLoss(Batch batch)
    {
        using var scope = torch.NewDisposeScope();
        using var noGradient = torch.no_grad();
        var there = batch.To(Device);
        var outputs = Batcher.Infer(there, part => Network.Forward(part, training: false));
        return Loss.Of(outputs, there).item<float>();
    }

    private void TakeStep(Batch batch)
    {
        using var scope = torch.NewDisposeScope();
        var there = batch.To(Device);
        var seed = (long)(SplitMix64.For(Config.Seed, RandomPurpose.Dropout, _step).Next() >> 1);
        var (loss, outputs) = Batcher.Backward(Network, there, seed, all =>
        {
            var value = Loss.Of(all, there);
            return (value, value);
        });
        _optimizer.Step(Config.Optimizer.LearningRate * Share(_step), _step + 1);
        _step++;
        _meter.Add(_step, loss, outputs, batch);
        _past.Add(loss.item<float>());
        Clock.Count(batch.Rows);
    }

    /// <summary>Returns the learning rate multiplier, which decays to a floor so that the model can still follow drift.</summary>
    private static double Share(long step) => Math.Max(0.1, 1 / Math.Sqrt(1 + (step / FirstSteps)));

    private void Publish()
    {
        // The events did fit an earlier version, so a rollback can still repair the run.
        if (EventsTrained == 0 && _job.EventsBefore is not null)
        {
            _events.Withhold(NoUsableEvent);
            return;
        }

        _published?.Choose();
        var folder = Path.Combine(_job.ScratchDirectory, $"version-{_eventsConsumed}");
        Directory.CreateDirectory(folder);
        var files = new ModelFiles(folder);
        Write(files);
        _events.Publish(
            new TrainingOutcome
            {
                OnnxPath = files.OnnxPath,
                WeightsPath = files.WeightsPath,
                GoldenPath = files.GoldenPath,
                Signature = PlanSignature.Of(_plan.Model),
                Evaluations = Evaluate(),
                Progress = Progress,
                TrainingSeconds = Seconds,
                Notes = [.. Notes, .. Batcher.Notes],
            },
            Observer.Stop
        );
    }

    private TrainingCheckpoint ToCheckpoint() =>
        new()
        {
            Header = new CheckpointHeader
            {
                Format = CheckpointHeader.CurrentFormat,
                Fingerprint = Fingerprint,
                Step = _step,
                Seed = Config.Seed,
                Interval = _meter.Interval,
                Epoch = _meter.Epoch,
                Position = _position,
                Events = _eventsConsumed,
                Gone = _gone,
                Unread = _unread,
                FirstUnread = _firstUnread,
                Absent = new Dictionary<string, long>(_absent),
                Findings = _screen.Findings,
                Baselines = _baseline.Sums,
                Gains = _published?.Sums,
            },
            Model = Network.Parameters.ToArrays(),
            Optimizer = _optimizer.Slots.ToDictionary(slot => slot, _optimizer.Read),
            Best = _published?.ToArrays(),
        };

    private void Restore(TrainingCheckpoint checkpoint)
    {
        var header = checkpoint.Header;
        _step = header.Step;
        _position = header.Position!;
        _eventsConsumed = header.Events;
        _reported = _eventsConsumed;
        _gone = header.Gone;
        _unread = header.Unread;
        _firstUnread = header.FirstUnread;
        foreach (var (column, absent) in header.Absent ?? new Dictionary<string, long>())
            _absent[column] = absent;
        _screen.Findings = header.Findings ?? [];
        _baseline.Sums = header.Baselines ?? _baseline.Sums;
        Network.Parameters.Set(checkpoint.Model);
        _published?.Restore(checkpoint);
        foreach (var (slot, values) in checkpoint.Optimizer)
            _optimizer.Write(slot, values);
        _meter.Restore(header.Interval, header.Epoch);
    }
}
