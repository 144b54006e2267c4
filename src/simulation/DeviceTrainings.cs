using OrleansMl.Client.Federated;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Federated.Core.Simulation;

namespace OrleansMl.Simulation;

/// <summary>
/// What each simulated device does with a task: it drops out, or trains on its own examples and attacks if it is malicious. That depends
/// only on the seed, the device and the task. All devices share one model. Thread-safe until disposal.
/// </summary>
internal sealed class DeviceTrainings(
    SimulationHost host,
    SimulationSpec spec,
    SimulationSource source
) : IDisposable
{
    private readonly GraphSimulation _graphs = new(host, source);
    private readonly SemaphoreSlim _processors = new(host.Threads);
    private readonly IReadOnlySet<int> _attackers = spec.Attackers();
    private Lazy<Task<LocalTraining[]>> _trainings = null!;
    private LocalTraining[]? _counts;
    private object? _countsLock;
    private LocalTraining? _probe;

    /// <summary>Loads the job's model, and distributes the examples.</summary>
    /// <param name="device">Any of the devices, which downloads the model.</param>
    /// <exception cref="InvalidInputException">The examples do not fit the model.</exception>
    public async Task PrepareAsync(DeviceSession device, string job)
    {
        _trainings = new(() => LoadAsync(device, job));

        // A job that collects statistics has no model until they are counted.
        if (!await _graphs.CollectsStatisticsAsync(device, job))
            await _trainings.Value;
    }

    private async Task<LocalTraining[]> LoadAsync(DeviceSession device, string job)
    {
        var model =
            await _graphs.PrepareAsync(device, job)
            ?? await DenseSimulation.PrepareAsync(host, source);
        var examples = new SimulationExamples(spec, source, model);
        LocalTraining[] trainings =
        [
            .. examples.AssignToDevices(_attackers).Select(rows => Split(model, rows)),
        ];
        if (spec.Attack.Backdoor is { } trigger)
            _probe = model.CreateTraining(examples.Probe(trigger), []);
        return trainings;
    }

    private LocalTraining[] PrepareCounts(DeviceMeasurement measurement)
    {
        var model = StatisticsSimulation.Prepare(source, measurement);
        var examples = new SimulationExamples(spec, source, model);
        return [.. examples.AssignToDevices(new HashSet<int>()).Select(rows => Split(model, rows))];
    }

    /// <summary>Runs one exchange with the cluster. Returns null if the device got no task.</summary>
    /// <param name="device">The zero-based device number.</param>
    /// <param name="takePart">Calls the device's session with its training.</param>
    /// <param name="cancellationToken">The token that ends <paramref name="takePart"/>.</param>
    public async Task<DeviceOutcome?> TakePartAsync(
        int device,
        Func<LocalTraining, Task<RoundOutcome>> takePart,
        CancellationToken cancellationToken
    )
    {
        double? backdoor = null;
        try
        {
            var outcome = await takePart(
                (task, token) => TrainAsync(device, task, rate => backdoor = rate, token)
            );
            return outcome.Job is null
                ? null
                : new DeviceOutcome
                {
                    Accepted = outcome.Accepted,
                    Refusal = outcome.Refusal,
                    Backdoor = backdoor,
                };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new DeviceOutcome { DroppedOut = true };
        }
    }

    /// <summary>Frees the model. No device may still be training.</summary>
    public void Dispose()
    {
        _graphs.Dispose();
        _processors.Dispose();
    }

    /// <summary>Holds out evenly spaced rows, because a device's rows may be sorted by class. The first row always trains.</summary>
    private LocalTraining Split(SimulationModel model, SimulationRow[] rows)
    {
        var isHeldOut = rows.Index()
            .ToLookup(
                row => (int)((row.Index + 1) * spec.HeldOut) > (int)(row.Index * spec.HeldOut),
                row => row.Item
            );
        return model.CreateTraining([.. isHeldOut[false]], [.. isHeldOut[true]]);
    }

    private async Task<LocalUpdate> TrainAsync(
        int device,
        LocalTask task,
        Action<double> probed,
        CancellationToken cancellationToken
    )
    {
        if (spec.DropsOut(device, task.Round))
            throw new OperationCanceledException("The simulated device dropped out.");

        if (task.Plan.Measure is { Columns: not null } measurement)
        {
            var counts = LazyInitializer.EnsureInitialized(
                ref _counts,
                ref _countsLock,
                () => PrepareCounts(measurement)
            );
            return await counts[device](task, cancellationToken);
        }

        var trainings = await _trainings.Value;
        await _processors.WaitAsync(cancellationToken);
        try
        {
            var isAttacker = _attackers.Contains(device);
            if (_probe is not null && !isAttacker && task.Plan.Measure is null)
                probed(await MeasureBackdoorAsync(_probe, task, cancellationToken));
            var update = await trainings[device](task, cancellationToken);
            if (isAttacker)
                spec.Attack.Poison(spec.Seed, task.Base.Span, task.Weights.Values);
            return update;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new InvalidInputException($"data: {error.Message}", error);
        }
        finally
        {
            _processors.Release();
        }
    }

    /// <summary>Measures the fraction of triggered examples that the round's weights assign to the attackers' class.</summary>
    private static async Task<double> MeasureBackdoorAsync(
        LocalTraining probe,
        LocalTask task,
        CancellationToken cancellationToken
    )
    {
        var question = new LocalTask
        {
            Job = task.Job,
            Round = task.Round,
            Plan = task.Plan with { Work = null },
            Weights = task.Weights,
            Base = task.Base,
            Remaining = task.Remaining,
        };
        return (await probe(question, cancellationToken)).Metrics["accuracy"];
    }
}
