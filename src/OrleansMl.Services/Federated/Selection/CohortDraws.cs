using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Core.Federated.Privacy;
using OrleansMl.Core.Security;
using OrleansMl.Updates.Numbers;

namespace OrleansMl.Services.Federated.Selection;

/// <summary>Samples round cohorts.</summary>
internal sealed class CohortDraws(IDeviceRegistry devices, IProjects projects)
{
    /// <summary>Draws a round's cohort. The same registry and seed give the same one.</summary>
    /// <param name="resting">Devices excluded from this round.</param>
    public async Task<Cohort> DrawAsync(
        FederatedSpec job,
        long seed,
        IReadOnlyCollection<long> resting,
        CancellationToken cancellationToken
    )
    {
        var spec = job.Cohort;
        var sets =
            spec.Labels.Count == 0 && !projects.Any
                ? null
                : await FindSetsAsync(spec, projects.OwnerOf(job.Name), cancellationToken);
        // No device could join a round that opened now, so the job waits for the project's first devices.
        if (projects.Any && sets is [])
            return new(sets, [], 0);

        var population = await devices.CountAsync(sets, cancellationToken);
        if (spec.Selection is CohortSelection.Arrival)
            return new(sets, null, population);
        var draw = new CohortDraw
        {
            Count = (int)Math.Ceiling(spec.Size * spec.Overprovision),
            Seed = seed,
            LabelSets = sets,
            Except = resting,
            MaxPrivacyRho = FederatedPlanner.MaxDeviceRho(job),
        };
        if (spec.Selection is CohortSelection.Poisson)
        {
            // The cached count can be out of date and includes excluded devices, so it would give a different sampling
            // rate than the privacy accountant assumes. Other jobs use it, so that their cohorts keep their size.
            if (job.Privacy is { Type: PrivacyKind.Central })
                population = await devices.CountEligibleAsync(draw, cancellationToken);

            // The registry picks the members with the seed itself, and their number must be independent of that choice.
            var random = new SplitMix64(~(ulong)seed);
            draw = draw with { Count = CountDrawn(population, spec.Rate, random) };
        }

        var members = draw.Count == 0 ? [] : await devices.SampleAsync(draw, cancellationToken);
        return new(sets, members, population);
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
        if (job.Privacy is not { DeviceEpsilon: > 0 } privacy || cohort.Members is null)
            return cohort;

        var reservation = new BudgetReservation(
            job.Name,
            round,
            cohort.Members,
            DeviceBudget.Rho(privacy.Noise),
            FederatedPlanner.MaxDeviceRho(job)
        );
        return cohort with { Members = await devices.ReserveAsync(reservation, cancellationToken) };
    }

    /// <summary>Refunds what was reserved for a round that has not opened, also by an attempt that a silo failure interrupted.</summary>
    public Task RefundAsync(FederatedSpec job, int round, CancellationToken cancellationToken) =>
        job.Privacy is { DeviceEpsilon: > 0 }
            ? devices.EndReservationsAsync(job.Name, round, refund: true, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Draws the cohort size under Poisson sampling. Uses geometric skips, so the cost is proportional to the number drawn.</summary>
    internal static int CountDrawn(long population, double rate, SplitMix64 random)
    {
        if (rate >= 1)
            return (int)Math.Min(population, int.MaxValue);
        var drawn = 0;
        // 1 − u lies in (0, 1], so its logarithm is finite.
        var stay = Math.Log(1 - rate);
        for (
            var at = Math.Floor(Math.Log(1 - random.NextDouble()) / stay);
            at < population;
            at += 1 + Math.Floor(Math.Log(1 - random.NextDouble()) / stay)
        )
            drawn++;
        return drawn;
    }

    private async Task<IReadOnlyList<int>> FindSetsAsync(
        CohortSpec spec,
        string project,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await devices.ListLabelSetsAsync(cancellationToken))
                .Where(set => DeviceProjects.IsEligible(set.Labels, project, spec))
                .Select(set => set.Id),
        ];
}
