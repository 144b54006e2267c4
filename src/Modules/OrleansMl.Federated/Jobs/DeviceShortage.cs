using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Jobs;

/// <summary>Explains why a job has too few devices to reach its quorum, however long it waits.</summary>
internal static class DeviceShortage
{
    /// <summary>Counts the devices, and returns null if enough of them could take part.</summary>
    /// <param name="resting">The devices that sit out.</param>
    public static async Task<string?> FindAsync(
        CohortDraws draws,
        FederatedSpec spec,
        IReadOnlyCollection<long> resting,
        CancellationToken cancellationToken
    )
    {
        var quorum = spec.Cohort.Quorum;
        var available = await draws.CountAvailableAsync(spec, resting, cancellationToken);
        if (available >= quorum)
            return null;

        var eligible =
            resting.Count == 0
                ? available
                : await draws.CountAvailableAsync(spec, [], cancellationToken);
        var silent = await draws.CountEnrolledAsync(spec, cancellationToken) - eligible;
        var shortage =
            $"The job cannot continue with the enrolled devices: a round needs {quorum:N0}, and {available:N0} can take part."
            + (silent > 0 ? $" {silent:N0} others have been silent for days." : "");
        return eligible == available
            ? $"{shortage} Enrol more devices{(spec.Cohort.Labels.Count > 0 ? " that match cohort.labels" : "")}, or lower cohort.quorum {WithUpdate(spec)}."
            : $"{shortage} {eligible - available:N0} of the {eligible:N0} eligible devices sit out. Waiting frees none of them, because their pause is counted in rounds. {Advise(spec, eligible)}";
    }

    /// <summary>Returns a warning if the job's devices will run out because they sit out; otherwise null.</summary>
    public static string? Predict(FederatedSpec spec, long population)
    {
        var cohort = spec.Cohort;
        var pause = Math.Min(cohort.SitOutRounds, spec.Stop.Rounds - 1);
        var needed = (pause * SitOuts.PerRound(spec)) + cohort.Quorum;
        return pause > 0 && cohort.Selection is not CohortSelection.Poisson && population < needed
            ? $"With 'sit_out_rounds: {cohort.SitOutRounds}', the job needs at least {needed:N0} eligible devices, and fewer were enrolled at the last count. It will stall unless more enrol."
            : null;
    }

    /// <summary>Names the command that applies a remedy.</summary>
    public static string WithUpdate(FederatedSpec spec) =>
        $"with 'oml federated-job update {spec.Name} FILE'";

    private static string Advise(FederatedSpec spec, long eligible)
    {
        var cohort = spec.Cohort;
        var isFtrl = spec.Privacy is { Mechanism: NoiseMechanism.Ftrl };
        var pause = Math.Min(
            cohort.SitOutRounds - 1,
            (eligible - cohort.Quorum) / SitOuts.PerRound(spec)
        );
        if (eligible < cohort.Quorum || (isFtrl && pause < 1))
            return "Enrol more devices, or cancel the job, which registers its latest weights.";

        return $"Enrol more devices, or lower cohort.sit_out_rounds to {pause} {WithUpdate(spec)}."
            + (
                isFtrl
                    ? " The job's ε then allows for the shorter pause, so its budget lasts for fewer rounds."
                    : ""
            );
    }
}
