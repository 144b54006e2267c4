using System.Collections.Concurrent;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training.Jobs.Simulation;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Federated.Simulation;
using OrleansMl.Hosting.Training;

namespace OrleansMl.Hosting.Federated;

/// <summary>Passes simulated devices to a <see cref="SimulationJob"/>, and moves their state between its files and the artifact store. Thread-safe.</summary>
/// <param name="stop">Signals that the worker has ended.</param>
internal sealed class SlotDevices(
    SupervisorServices services,
    WorkerChannel channel,
    CancellationToken stop
)
{
    private readonly Lock _lock = new();

    // The simulation polls for a result, and its next attempt may ask again, so each device's latest task is kept.
    private readonly Dictionary<int, (int Round, Task<AssignmentResult> Result)> _latest = [];
    private readonly ConcurrentDictionary<
        (int Device, int Round),
        TaskCompletionSource<DeviceFinished>
    > _pending = new();

    /// <summary>Starts a device's task, or returns the one that has already started.</summary>
    public Task<AssignmentResult> RunAsync(DeviceAssignment assignment)
    {
        var round = assignment.Task.Round!.Value;
        lock (_lock)
        {
            if (
                !_latest.TryGetValue(assignment.Device, out var known)
                || known.Round != round
                || known.Result.IsFaulted
            )
            {
                known = (
                    round,
                    Task.Run(() => RelayAsync(assignment, round), CancellationToken.None)
                );
                _latest[assignment.Device] = known;
            }
            return known.Result;
        }
    }

    /// <summary>Receives the worker's reply.</summary>
    public void Complete(DeviceFinished finished)
    {
        if (_pending.TryRemove((finished.Device, finished.Round), out var reply))
            reply.SetResult(finished);
    }

    private async Task<AssignmentResult> RelayAsync(DeviceAssignment assignment, int round)
    {
        try
        {
            using var state = await TryFetchAsync(assignment.State);
            using var weights = await TryFetchAsync(
                assignment.IsRepeated ? assignment.Task.Base!.Sha256 : null
            );
            var reply = _pending.GetOrAdd((assignment.Device, round), _ =>
                new(TaskCreationOptions.RunContinuationsAsynchronously)
            );
            await channel.SendAsync(
                new DeviceRequested(
                    assignment.Device,
                    assignment.Identity,
                    assignment.Task,
                    state?.Path,
                    weights?.Path
                ),
                stop
            );

            var finished = await reply.Task.WaitAsync(stop);
            return new AssignmentResult(
                finished.Outcome,
                finished.StatePath is { } path ? await StoreAsync(assignment.Device, path) : null,
                assignment.State is not null && state is null
                    ?
                    [
                        .. finished.Notes,
                        "The stored state of some devices was lost, so their personal weights, control variates and residuals started over.",
                    ]
                    : finished.Notes
            );
        }
        catch (Exception error)
        {
#pragma warning disable MA0054 // The caller may be on another silo, which cannot receive every type of exception.
            throw new UnavailableException(error.Message);
#pragma warning restore MA0054
        }
    }

    private async Task<IArtifactLease?> TryFetchAsync(ArtifactId? artifact)
    {
        try
        {
            return artifact is { } id ? await services.Local.AcquireAsync(id, stop) : null;
        }
        catch (ArtifactNotFoundException)
        {
            return null;
        }
    }

    private async Task<WorkFile> StoreAsync(int device, string path)
    {
        using var writes = new ArtifactWriteScope();
        await using var file = new FileStream(
            path,
            new FileStreamOptions { Options = FileOptions.DeleteOnClose }
        );
        var stored = await services.Store.PutAsync(file, stop);
        return new WorkFile
        {
            Name = SimulationProgress.FileOf(device),
            Artifact = stored.Id,
            Bytes = stored.Bytes,
        };
    }
}
