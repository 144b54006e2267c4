using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core.Selection;

namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Checks a simulation against its job.</summary>
public static class SimulationRules
{
    /// <exception cref="InvalidInputException">The job would wait for the simulated devices forever.</exception>
    public static void Check(SimulationSpec spec, FederatedJobSnapshot job)
    {
        if (job.Spec.Evaluation is { OnDevices: true } && spec.HeldOut == 0)
            throw new InvalidInputException(
                $"held_out: job '{job.Spec.Name}' evaluates on devices, so expected the fraction of examples that they hold out, such as 0.2, got 0."
            );
    }

    /// <summary>Returns a note if obeying the pacing makes the simulation slow, or defeats the job's seed; otherwise null.</summary>
    public static string? DescribePace(SimulationSpec spec, FederatedSpec job)
    {
        if (spec.Pacing is SimulationPacing.Skip)
            return null;

        var cohort = job.Cohort;
        var hasTimetable = cohort.Selection switch
        {
            CohortSelection.Poisson => cohort.Rate * Pacing.DevicesPerPlace < 1,
            CohortSelection.Sample => spec.Devices
                > Pacing.CountInvitations(cohort.Size, cohort.Overprovision),
            _ => false,
        };
        if (hasTimetable)
            return $"The devices sleep until they are sampled, so each round takes about {(cohort.Deadline + cohort.Pause).TotalSeconds:N0} s (cohort.deadline_seconds). To skip the waits, set 'pacing: skip' in the simulation.";
        return job.Seed != 0 && spec.Devices > cohort.Size
            ? "The devices' timing decides who takes part, so the job's seed does not make this run reproducible. For that, set 'pacing: skip' in the simulation."
            : null;
    }
}
