using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Simulation;

/// <summary>
/// Checks in the devices of a simulation that skips its waits, at this silo's selector and in the order of a local simulation. The cohorts therefore do not depend on
/// how many slots there are, or on which of them fail.
/// </summary>
internal sealed class SimulatedCheckIns(
    SimulationSpec spec,
    SimulatedFleet fleet,
    DeviceRuns runs,
    DeviceSelector selector,
    IStepCounts counts
)
{
    private readonly Queue<int> _pass = new();
    private readonly IEnumerator<int[]> _passes = spec.Passes().GetEnumerator();
    private long _visits;

    /// <summary>Fills each of a job's rounds, until it is cancelled.</summary>
    /// <param name="position">An earlier attempt's checkpoint.</param>
    public async Task RunAsync(
        string job,
        SimulationPosition? position,
        SlotQueue slots,
        SimulationProgress progress,
        CancellationToken cancellationToken
    )
    {
        // The round may be older than the fleet, whose devices share one label set.
        if (position is null)
            await selector.WaitForLabelsAsync(job, fleet.RequestOf(0), cancellationToken);

        var last = 0;
        if (position is not null)
        {
            await RepeatAsync(job, position, progress, cancellationToken);
            last = position.Round;
        }

        while (true)
        {
            // Devices check in only once a slot is ready, because a round that lacks devices may extend its deadline.
            await selector.WaitForRoundAsync(job, last + 1, cancellationToken);
            await slots.WaitForSlotAsync(cancellationToken);

            var round = await selector.WaitForRoundAsync(job, last + 1, cancellationToken);
            await progress.SaveAsync(round.Round, _visits, cancellationToken);
            foreach (var device in Choose(round, cancellationToken))
            {
                if (!await selector.AdmitAsync(round, RequestOf(device), cancellationToken))
                    break;
                counts.Reached(job, round.Round, RoundSteps.Task);
                _ = runs.Start(device, round, isRepeated: false);
            }
            last = round.Round;
        }
    }

    /// <summary>Repeats the tasks since a checkpoint. They need no admission: the lost attempt may have used up the round's quota for them.</summary>
    private async Task RepeatAsync(
        string job,
        SimulationPosition position,
        SimulationProgress progress,
        CancellationToken cancellationToken
    )
    {
        while (_visits < position.Visits)
        {
            Peek(cancellationToken);
            Advance();
        }

        // A silo that has just started knows only the open round.
        var newest = selector.Find(job, position.Round)
            ?? await selector.WaitForRoundAsync(job, position.Round, cancellationToken);
        var cohort = Choose(newest, cancellationToken).ToArray();
        foreach (
            var (number, devices) in position
                .Unfinished.OrderBy(each => each.Key)
                .Append(new(position.Round, cohort))
        )
        {
            if (selector.Find(job, number) is not { } round)
            {
                progress.Note(
                    $"Round {number} ended while the simulation was interrupted. Its updates are missing from the counts, and its devices kept their earlier state."
                );
                continue;
            }
            foreach (var device in devices)
                _ = runs.Start(device, round, isRepeated: true);
        }
    }

    /// <summary>Yields the next eligible devices, up to the round's target. If the caller stops, its last device is the next round's first.</summary>
    private IEnumerable<int> Choose(RoundPlan round, CancellationToken cancellationToken)
    {
        HashSet<int> seen = [];
        for (var chosen = 0; chosen < round.Target && seen.Count < spec.Devices; Advance())
        {
            var device = Peek(cancellationToken);
            if (
                !seen.Add(device)
                || runs.IsBarred(device)
                || !selector.IsEligible(round, RequestOf(device))
            )
                continue;
            yield return device;
            chosen++;
        }
    }

    private DeviceRequest RequestOf(int device)
    {
        var request = fleet.RequestOf(device);
        return request with { Capabilities = request.Capabilities | DeviceCapabilities.TakesTurns };
    }

    private int Peek(CancellationToken cancellationToken)
    {
        while (_pass.Count == 0 && _passes.MoveNext())
        {
            cancellationToken.ThrowIfCancellationRequested();
            Array.ForEach(_passes.Current, _pass.Enqueue);
        }
        return _pass.Peek();
    }

    private void Advance()
    {
        _pass.Dequeue();
        _visits++;
    }
}
