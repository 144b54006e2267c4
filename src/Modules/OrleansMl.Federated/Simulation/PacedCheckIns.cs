using System.Threading.Channels;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Simulation;

/// <summary>Checks a simulation's devices in at this silo's selector whenever their sleep ends. The devices of a lost attempt drop out of its round.</summary>
internal sealed class PacedCheckIns(
    SimulationSpec spec,
    SimulatedFleet fleet,
    DeviceRuns runs,
    DeviceSelector selector,
    IStepCounts counts,
    TimeProvider time
)
{
    private readonly Channel<int> _awake = Channel.CreateUnbounded<int>(
        new() { SingleReader = true }
    );
    private readonly SimulatedSleep[] _sleeps =
    [
        .. Enumerable.Range(0, spec.Devices).Select(device => new SimulatedSleep(spec, device)),
    ];

    /// <summary>Takes part in a job's rounds until it is cancelled.</summary>
    public async Task RunAsync(
        string job,
        SlotQueue slots,
        SimulationProgress progress,
        CancellationToken cancellationToken
    )
    {
        await selector.WaitForRoundAsync(job, 1, cancellationToken);
        foreach (var device in Enumerable.Range(0, spec.Devices))
            _ = WakeAsync(
                device,
                Task.CompletedTask,
                _sleeps[device].After(TimeSpan.Zero),
                cancellationToken
            );

        var saved = 0;
        await foreach (var device in _awake.Reader.ReadAllAsync(cancellationToken))
        {
            // The reader ignores cancellation while it has items, and a cancelled sleep adds its device again at once.
            cancellationToken.ThrowIfCancellationRequested();
            if (runs.IsBarred(device))
                continue;

            await slots.WaitForSlotAsync(cancellationToken);
            var sleep = _sleeps[device];
            var result = selector.CheckIn(fleet.RequestOf(device));
            if (result.Round is not { } round)
            {
                _ = WakeAsync(
                    device,
                    Task.CompletedTask,
                    sleep.After(TimeSpan.FromSeconds(result.RetryAfterSeconds)),
                    cancellationToken
                );
                continue;
            }

            if (round.Round > saved)
            {
                saved = round.Round;
                await progress.SaveAsync(saved, 0, cancellationToken);
            }

            // A device whose task ended without an accepted update gets it again, which must not repeat its work.
            var work = Task.CompletedTask;
            if (!sleep.HadTask(round.Round))
            {
                counts.Reached(job, round.Round, RoundSteps.Task);
                work = runs.Start(device, round, isRepeated: false);
            }
            _ = WakeAsync(device, work, sleep.AfterTask(round.Round), cancellationToken);
        }
    }

    private async Task WakeAsync(
        int device,
        Task work,
        TimeSpan sleep,
        CancellationToken cancellationToken
    )
    {
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(sleep, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _awake.Writer.TryWrite(device);
    }
}
