using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Training;

/// <summary>Runs the attempts of training runs in worker processes, whose supervisor reports to the run.</summary>
/// <param name="grains">Reaches the runs and the slots.</param>
/// <param name="supervisor">This silo's supervisor; null without the train role.</param>
internal sealed class TrainingRunner(IGrainFactory grains, IWorkerSupervisor? supervisor = null)
    : IAttemptRunner
{
    public async Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        var run = grains.GetGrain<ITrainingRunGrain>(work.Id);
        if (await run.BeginAttemptAsync(slots[0], leaseId, cancellationToken) is not { } assignment)
            return 0;

        try
        {
            await grains
                .GetGrain<IComputeSlotGrain>(slots[0])
                .StartAsync(assignment, cancellationToken);
            return assignment.Attempt;
        }
        // A cancelled call means that the pool is moving; its next activation repeats the start under the same lease.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            // Ending the attempt also fences its worker, in case it started although the call failed.
            var end = new AttemptEnd
            {
                Attempt = assignment.Attempt,
                Outcome = AttemptOutcome.LeaseLost,
                Error = $"the attempt could not be started on {slots[0]}: {error.Message}",
            };
            await run.EndAttemptAsync(end, cancellationToken);
            throw;
        }
    }

    public async Task StopAsync(WorkKey work)
    {
        if (supervisor is null)
            return;

        var run = new TrainingRunId(work.Id);
        foreach (var slot in supervisor.Slots.Where(slot => slot.Run == run))
            await supervisor.StopAsync(slot.Slot, run, slot.Attempt, CancellationToken.None);
    }
}
