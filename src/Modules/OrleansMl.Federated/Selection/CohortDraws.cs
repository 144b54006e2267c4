using System.Security.Cryptography;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Jobs;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Rounds.SecondOrder;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Federated.Selection;

/// <summary>Samples round cohorts.</summary>
internal sealed class CohortDraws(IDeviceRegistry devices, IProjects projects)
{
    /// <summary>A draw among this many devices takes about a millisecond.</summary>
    private const int MaxInlineDevices = 2_000;

    /// <summary>Among more devices than this, the held-out ones are not counted, because their fraction is close to the expected one.</summary>
    private const int MaxCountedDevices = 10_000;

    /// <summary>Draws a round's cohort. The same registry, key and draw give the same one.</summary>
    /// <param name="key">The key of the job's <see cref="CohortLottery"/>.</param>
    /// <param name="number">The draw's number.</param>
    /// <param name="resting">Devices excluded from this round.</param>
    /// <param name="served">The packed devices that have had their turn, and become members only if the others are too few.</param>
    /// <param name="group">The devices that a sample of fixed size comes from, or null for all.</param>
    public async Task<Cohort> DrawAsync(
        FederatedSpec job,
        ReadOnlyMemory<byte> key,
        long number,
        IReadOnlyCollection<long> resting,
        ReadOnlyMemory<byte> served,
        DeviceGroup? group,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Cohort;
        var sets = await FindSetsAsync(job, cancellationToken);

        var population = await devices.CountAsync(sets, cancellationToken);

        // A Newton step depends on the number of devices, and the cached count lacks those that have just registered.
        if (
            Newton.VariantOf(job) is NewtonVariant.Plain
            && population < (long)Newton.MaxRememberedRounds * spec.Size
        )
            population = await CountAvailableAsync(job, [], cancellationToken);
        if (spec.Selection is CohortSelection.Arrival)
            return new(sets, null, population) { Reserves = DeviceNumbers.Unpack(served.Span) };

        var draw = new CohortDraw
        {
            LabelSets = sets,
            Except = resting,
            MaxPrivacyRho = FederatedPlanner.MaxDeviceRho(job),
        };
        if (spec.Selection is CohortSelection.Sample)
            return await SampleAsync(
                job,
                draw,
                key,
                number,
                population,
                served,
                group,
                cancellationToken
            );

        // The noisy sum is divided by the expected cohort size, which needs the exact count. The cached one can be out of date, and includes excluded devices.
        if (job.Privacy is { Type: PrivacyKind.Central })
            population = await devices.CountEligibleAsync(draw, cancellationToken);

        return new(
            sets,
            await ListAsync(draw, new(key, spec.Rate), number, cancellationToken),
            population
        )
        {
            TimetableRate = spec.Rate * Pacing.DevicesPerPlace < 1 ? spec.Rate : null,
        };
    }

    /// <summary>
    /// Reserves a round's cost from its members' privacy budgets, if the job limits them. Returns the cohort without the members whose
    /// budget another job has taken since they were sampled.
    /// </summary>
    public async Task<Cohort> ReserveAsync(
        FederatedSpec job,
        int round,
        Cohort cohort,
        CancellationToken cancellationToken
    )
    {
        if (job.Privacy is not { DeviceEpsilon: > 0 } || cohort.Members is null)
            return cohort;

        var reservation = new BudgetReservation(
            job.Name,
            round,
            cohort.Members,
            FederatedPlanner.DeviceRho(job),
            FederatedPlanner.MaxDeviceRho(job)
        );
        return cohort with { Members = await devices.ReserveAsync(reservation, cancellationToken) };
    }

    /// <summary>Refunds what was reserved for a round that has not opened, also by an attempt that a silo failure interrupted.</summary>
    public Task RefundAsync(FederatedSpec job, int round, CancellationToken cancellationToken) =>
        job.Privacy is { DeviceEpsilon: > 0 }
            ? devices.EndReservationsAsync(job.Name, round, refund: true, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Invites several devices per place, because most may be unavailable, and picks the members among them.</summary>
    private async Task<Cohort> SampleAsync(
        FederatedSpec job,
        CohortDraw draw,
        ReadOnlyMemory<byte> key,
        long number,
        long population,
        ReadOnlyMemory<byte> served,
        DeviceGroup? group,
        CancellationToken cancellationToken
    )
    {
        var places = (int)Math.Ceiling(job.Cohort.Size * job.Cohort.Overprovision);
        var rate = Math.Min(
            1,
            Pacing.CountInvitations(job.Cohort.Size, job.Cohort.Overprovision)
                / Math.Max(1, population)
        );
        var invited = await InviteAsync();

        // Few devices may be left that neither sit out nor have spent their budget. A higher rate keeps those invited so far.
        while (invited.Count < places && rate < 1)
        {
            rate = Math.Min(1, rate * Pacing.DevicesPerPlace);
            invited = await InviteAsync();
        }

        long[] order = [.. invited];
        var random = new SplitMix64(
            BitConverter.ToUInt64(SHA256.HashData([.. key.Span, .. BitConverter.GetBytes(number)]))
        );
        for (var i = 0; i < order.Length; i++)
        {
            var other = i + random.NextBelow(order.Length - i);
            (order[i], order[other]) = (order[other], order[i]);
        }
        order = [.. order.OrderBy(DeviceNumbers.Unpack(served.Span).ToHashSet().Contains)];

        // Reserving the budgets of reserves would keep them from other jobs.
        var reserves = job.Privacy is { DeviceEpsilon: > 0 }
            ? 0
            : 2 * Pacing.DevicesPerPlace * places;
        return new(draw.LabelSets, [.. order.Take(places).Order()], population)
        {
            Reserves = [.. order.Skip(places).Take(reserves).Order()],
            TimetableRate = rate < 1 ? rate : null,
        };

        async Task<List<long>> InviteAsync() =>
            [
                .. (await ListAsync(draw, new(key, rate), number, cancellationToken)).Where(
                    device => group?.Contains(device) is not false
                ),
            ];
    }

    private async Task<IReadOnlyList<long>> ListAsync(
        CohortDraw draw,
        CohortLottery lottery,
        long number,
        CancellationToken cancellationToken
    )
    {
        var highest = await devices.GetHighestNumberAsync(cancellationToken);
        var drawn =
            highest <= MaxInlineDevices
                ? lottery.ListDevices(number, highest)
                : await DedicatedThread.RunAsync(
                    () => lottery.ListDevices(number, highest),
                    cancellationToken
                );
        return await devices.FilterEligibleAsync(draw, drawn, cancellationToken);
    }

    /// <summary>Returns the label sets that are eligible for a job now, or null if all are.</summary>
    public async Task<IReadOnlyList<int>?> FindSetsAsync(
        FederatedSpec job,
        CancellationToken cancellationToken
    )
    {
        if (job.Cohort.Labels.Count == 0 && !projects.Any)
            return null;

        var project = projects.OwnerOf(job.Name);
        var sets = await devices.ListLabelSetsAsync(cancellationToken);
        return
        [
            .. sets.Where(set => DeviceProjects.IsEligible(set.Labels, project, job.Cohort))
                .Select(set => set.Id),
        ];
    }

    /// <summary>Counts the devices that could take part in a job's round. Reads all devices.</summary>
    public Task<long> CountAvailableAsync(
        FederatedSpec job,
        IReadOnlyCollection<long> resting,
        CancellationToken cancellationToken
    ) => CountAsync(job, new() { Except = resting }, cancellationToken);

    /// <summary>Counts a job's eligible devices inside and outside a group of held-out ones.</summary>
    public async Task<HoldOut> CountHeldOutAsync(
        FederatedSpec job,
        DeviceGroup group,
        CancellationToken cancellationToken
    )
    {
        var sets = await FindSetsAsync(job, cancellationToken);
        var highest = await devices.GetHighestNumberAsync(cancellationToken);
        if (highest > MaxCountedDevices)
        {
            var population = await devices.CountAsync(sets, cancellationToken);
            var expected = (long)(group.Fraction * population);
            return new(group, expected, population - expected);
        }

        var eligible = await devices.FilterEligibleAsync(
            new() { LabelSets = sets, MaxPrivacyRho = FederatedPlanner.MaxDeviceRho(job) },
            [.. Enumerable.Range(1, (int)highest).Select(number => (long)number)],
            cancellationToken
        );
        var heldOut = eligible.Count(group.Contains);
        return new(group, heldOut, eligible.Count - heldOut);
    }

    /// <summary>Counts a job's eligible devices, including the silent ones. Reads all devices.</summary>
    public Task<long> CountEnrolledAsync(FederatedSpec job, CancellationToken cancellationToken) =>
        CountAsync(job, new() { IncludesSilent = true }, cancellationToken);

    /// <summary>Returns the cohort settings of the job's next round, which are lower than its own if too many devices have fallen silent.</summary>
    public async Task<CohortSpec> FitAsync(FederatedSpec job, CancellationToken cancellationToken)
    {
        if (!Quorums.MayShrink(job))
            return job.Cohort;

        var left = await CountAvailableAsync(job, [], cancellationToken);
        return left < job.Cohort.Size
            ? Quorums.Shrink(job.Cohort, left, await CountEnrolledAsync(job, cancellationToken))
            : job.Cohort;
    }

    private async Task<long> CountAsync(
        FederatedSpec job,
        CohortDraw draw,
        CancellationToken cancellationToken
    ) =>
        await devices.CountEligibleAsync(
            draw with
            {
                LabelSets = await FindSetsAsync(job, cancellationToken),
                MaxPrivacyRho = FederatedPlanner.MaxDeviceRho(job),
            },
            cancellationToken
        );
}
