using System.Collections.Concurrent;
using System.Text.Json;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core;
using OrleansMl.Services.Work;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// Runs admitted devices on slots, and repeats a task elsewhere if its slot is lost. The repetition computes the same update, which the
/// cluster counts once.
/// </summary>
/// <param name="stop">Abandons the tasks.</param>
internal sealed partial class DeviceRuns(
    SimulatedFleet fleet,
    SlotQueue slots,
    SimulationProgress progress,
    IGrainFactory grains,
    ILogger logger,
    CancellationToken stop
)
{
    private const string NotSelected = "not_selected";

    /// <summary>A lost silo causes fewer failures than this before the cluster notices it.</summary>
    private const int QuietFailures = 60;

    /// <summary>A device that fails this often has a fault that other slots share.</summary>
    private const int MaxFailures = 3 * QuietFailures;

    private readonly TaskCompletionSource _failure = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );
    private readonly Dictionary<int, Task> _lastTasks = [];
    private readonly ConcurrentDictionary<int, bool> _barred = new();

    /// <summary>Returns whether a device is quarantined or blocked, so that a gateway would reject its check-in.</summary>
    public bool IsBarred(int device) =>
        fleet[device].Status is not DeviceStatus.Active || _barred.ContainsKey(device);

    /// <summary>Queues a device's task behind its earlier ones. Not thread-safe.</summary>
    /// <param name="isRepeated">Whether an earlier attempt may have run it.</param>
    public Task Start(int device, RoundPlan round, bool isRepeated)
    {
        progress.Begin(device, round.Round);
        var run = RunAsync(_lastTasks.GetValueOrDefault(device), device, round, isRepeated);
        _lastTasks[device] = run;
        return run;
    }

    /// <summary>Throws once a device has failed too often.</summary>
    public Task WatchAsync(CancellationToken cancellationToken) =>
        _failure.Task.WaitAsync(cancellationToken);

    /// <summary>Waits until all tasks have finished or been abandoned.</summary>
    public Task JoinAsync() => AwaitedWork.JoinAsync(_lastTasks.Values);

    private async Task RunAsync(Task? previous, int device, RoundPlan round, bool isRepeated)
    {
        await (previous ?? Task.CompletedTask);
        for (var failures = 0; ; failures++)
        {
            var slot = await slots.AcquireAsync(device, round.Plan.Secure is not null, stop);
            try
            {
                var assignment = fleet.Assign(device, round) with
                {
                    State = progress.StateOf(device),
                    IsRepeated = isRepeated || failures > 0,
                };
                var result = await CallAsync(slot, assignment);
                if (result.Outcome.Refusal == NotSelected)
                    _barred[device] = true;
                progress.Finish(device, round.Round, slot.State.Slot, result);
                slots.Release(slot, hasFailed: false);
                return;
            }
            catch (Exception error) when (!stop.IsCancellationRequested)
            {
                slots.Release(slot, hasFailed: true);
                LogFailed(
                    logger,
                    failures is 0 or QuietFailures ? LogLevel.Warning : LogLevel.Debug,
                    error,
                    device,
                    round.Job,
                    round.Round,
                    slot.State.Slot
                );
                if (failures == MaxFailures)
                {
                    _failure.TrySetException(
                        new InvalidOperationException(
                            $"Simulated device {device} failed {failures + 1} times in round {round.Round}. Last error: {error.Message}",
                            error
                        )
                    );
                    return;
                }

                if (failures == QuietFailures)
                    await progress.PublishAsync(
                        $"Devices failed repeatedly on {slot.State.Slot}: {error.Message}",
                        stop
                    );
            }
        }
    }

    private async Task<AssignmentResult> CallAsync(ReadySlot slot, DeviceAssignment assignment)
    {
        var silo = grains.GetGrain<ISiloSimulationGrain>(Accelerators.SiloOf(slot.State.Slot));
        var json = JsonSerializer.Serialize(assignment, ContractsJson.Options);
        while (true)
        {
            if (await silo.RunDeviceAsync(slot.Task, json, stop).WaitAsync(stop) is { } result)
                return JsonSerializer.Deserialize<AssignmentResult>(result, ContractsJson.Options)!;
        }
    }

    [LoggerMessage("Simulated device {Device} of job {Job} failed in round {Round} on slot {Slot}")]
    private static partial void LogFailed(
        ILogger logger,
        LogLevel level,
        Exception error,
        int device,
        string job,
        int round,
        string slot
    );
}
