using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Federated.Configuration;
using OrleansMl.Core.Operations;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Federated;

namespace OrleansMl.Grains.Federated.Jobs;

/// <summary>What a job's ask must be, what of it may change, and its row of the catalogue.</summary>
internal static class FederatedSpecs
{
    private const int MaxRowError = 500;

    /// <exception cref="InvalidInputException">Something is wrong; nothing was done.</exception>
    public static void Check(string job, FederatedSpec spec, FederatedOptions options)
    {
        if (!ResourceName.IsValid(job) || spec.Name != job)
            throw new InvalidInputException(
                $"Invalid job name '{job}': it must match the name in the definition ('{spec.Name}'), consist of 1 to {ResourceName.MaxLength} lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
            );
        Require(
            spec.Config.Length <= options.MaxConfigLength,
            $"config: expected at most {options.MaxConfigLength:N0} characters, got {spec.Config.Length:N0}"
        );
        Require(
            ResourceName.IsValid(spec.Model.RegisterAs),
            $"model.register_as: '{spec.Model.RegisterAs}' is not a valid model name: expected lower-case letters, digits, '.', '_' and '-'"
        );
        Require(
            RoundPlans.Target(spec.Cohort) <= options.MaxCohort,
            $"cohort.size: expected a cohort of at most {options.MaxCohort:N0} devices, over-provisioning included ({FederatedOptions.Section}:{nameof(FederatedOptions.MaxCohort)}), got {RoundPlans.Target(spec.Cohort):N0}"
        );
        Require(
            spec.Cohort.Size >= 1 && spec.Cohort.Quorum >= 1 && spec.Stop.Rounds >= 1,
            $"expected the cohort size, quorum and number of rounds to be at least 1, got {spec.Cohort.Size}, {spec.Cohort.Quorum} and {spec.Stop.Rounds}"
        );
        FederatedRules.Check(spec);

        void Require(bool holds, string problem)
        {
            if (!holds)
                throw new InvalidInputException($"federated job '{job}', {problem}.");
        }
    }

    /// <summary>Whether two asks are one job's. The text decides: what an alias in it meant may have changed between two tries.</summary>
    public static bool AreSame(FederatedSpec one, FederatedSpec other) =>
        one.Name == other.Name && one.Config == other.Config;

    /// <summary>Refuses what can't change while a job goes on.</summary>
    /// <param name="state">The job.</param>
    /// <param name="next">What it is to be.</param>
    /// <exception cref="InvalidInputException">The message names the first that must stay.</exception>
    public static void CheckChange(FederatedJobState state, FederatedSpec next)
    {
        var now = RoundDecisions.Coming(state);
        Stay("model.start", now.Model.Start, next.Model.Start);
        Stay("model.config", now.Model.Config, next.Model.Config);
        Stay("model.register_as", now.Model.RegisterAs, next.Model.RegisterAs);
        Stay(
            "model.personal",
            string.Join(", ", now.Model.Personal),
            string.Join(", ", next.Model.Personal)
        );
        Stay("model.clusters", now.Model.Clusters, next.Model.Clusters);
        Stay("strategy.type", now.Strategy.Type, next.Strategy.Type);
        Stay("secure", now.Secure is not null, next.Secure is not null);
        Stay("privacy.type", now.Privacy?.Type.ToString(), next.Privacy?.Type.ToString());
        if (next.Privacy is { } privacy)
        {
            Most("privacy.epsilon", now.Privacy!.Epsilon, privacy.Epsilon);
            Most("privacy.delta", now.Privacy.Delta, privacy.Delta);
        }
        // What combines now was begun without knowing that it would be the last.
        var least =
            state.Succeeded
            + (
                state
                    is {
                        Round: not null,
                        RoundPhase: RoundPhase.Combining or RoundPhase.Registering
                    }
                    ? 2
                    : 1
            );
        if (next.Stop.Rounds < least)
            throw new InvalidInputException(
                $"federated job '{now.Name}', stop.rounds: expected at least {least} (rounds completed: {state.Succeeded}), got {next.Stop.Rounds}. To end the job now, cancel it."
            );

        void Stay<T>(string key, T was, T wanted)
        {
            if (!Equals(was, wanted))
                throw new InvalidInputException(
                    $"federated job '{now.Name}', {key}: cannot be changed from '{was}' to '{wanted}' after submission. Submit a new job."
                );
        }

        void Most(string key, double was, double wanted)
        {
            if (wanted > was)
                throw new InvalidInputException(
                    $"federated job '{now.Name}', {key}: cannot be increased from {was} to {wanted}, because devices took part under the lower budget."
                );
        }
    }

    /// <summary>The row of the catalogue.</summary>
    public static CatalogChange Row(FederatedJobSnapshot job) =>
        CatalogChange.Upsert(
            CatalogPublisher.Row(
                CatalogKinds.FederatedJob,
                job.Spec.Name,
                job.Phase.ToString(),
                job.SubmittedAt,
                new FederatedJobSummary
                {
                    Name = job.Spec.Name,
                    Model = job.Spec.Model.RegisterAs,
                    Phase = job.Phase,
                    Round = job.Round,
                    Rounds = job.Spec.Stop.Rounds,
                    Version = job.Version,
                    Error = job.Error is { Length: > MaxRowError } error
                        ? error[..MaxRowError]
                        : job.Error,
                    SubmittedAt = job.SubmittedAt,
                    EndedAt = job.EndedAt,
                }
            )
        );
}
