using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Grains.Operations;

namespace OrleansMl.Federated.Jobs;

/// <summary>Validates job specs and their changes, and builds a job's catalog row.</summary>
internal static class FederatedSpecs
{
    private const int MaxRowError = 500;

    /// <exception cref="InvalidInputException">The spec is invalid.</exception>
    public static void Check(string job, FederatedSpec spec, FederatedOptions options)
    {
        if (!ResourceName.IsValid(job) || spec.Name != job)
            throw new InvalidInputException(
                $"Invalid job name '{job}'. The name must match the one in the job's definition ('{spec.Name}') and have 1 to {ResourceName.MaxLength} characters. Use only lower-case letters, digits, '.', '_' and '-', and begin with a letter or digit."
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
            spec.Cohort.Size >= 1 && spec.Cohort.Quorum >= 1 && spec.Stop.Rounds >= 0,
            $"expected a cohort size and quorum of at least 1, and no negative number of rounds, got {spec.Cohort.Size}, {spec.Cohort.Quorum} and {spec.Stop.Rounds}"
        );
        FederatedRules.Check(spec);

        void Require(bool holds, string problem)
        {
            if (!holds)
                throw new InvalidInputException($"federated job '{job}', {problem}.");
        }
    }

    /// <summary>Compares two specs by name and document text, since an alias may resolve differently between two attempts.</summary>
    public static bool AreSame(FederatedSpec one, FederatedSpec other) =>
        one.Name == other.Name
        && one.Config.ReplaceLineEndings() == other.Config.ReplaceLineEndings();

    /// <summary>Rejects changes to settings that are fixed after submission.</summary>
    /// <param name="state">The job's state.</param>
    /// <param name="next">The proposed spec.</param>
    /// <exception cref="InvalidInputException">A fixed setting was changed; the message names the first one.</exception>
    public static void CheckChange(FederatedJobState state, FederatedSpec next)
    {
        var now = RoundDecisions.GetNextRoundSpec(state);
        RequireUnchanged("model.start", now.Model.Start, next.Model.Start);
        RequireUnchanged("model.config", now.Model.Config, next.Model.Config);
        if (now.Model.Features != next.Model.Features)
            throw new InvalidInputException(
                $"federated job '{now.Name}', model: the features cannot be changed after submission. Submit a new job."
            );
        RequireUnchanged("model.register_as", now.Model.RegisterAs, next.Model.RegisterAs);
        RequireUnchanged(
            "model.personal",
            string.Join(", ", now.Model.Personal),
            string.Join(", ", next.Model.Personal)
        );
        RequireUnchanged("model.clusters", now.Model.Clusters, next.Model.Clusters);
        RequireUnchanged("model.graph", now.Model.Graph, next.Model.Graph);
        if (now.Model.Tuning != next.Model.Tuning)
            throw new InvalidInputException(
                $"federated job '{now.Name}', model: the keys that say what is trained, such as output_features, lora and rates, cannot be changed after submission. Submit a new job."
            );
        RequireUnchanged("strategy.type", now.Strategy.Type, next.Strategy.Type);
        RequireUnchanged("strategy.name", now.Strategy.Name, next.Strategy.Name);
        RequireUnchanged("secure", now.Secure is not null, next.Secure is not null);
        RequireUnchanged(
            "privacy.type",
            now.Privacy?.Type.ToString(),
            next.Privacy?.Type.ToString()
        );
        RequireUnchanged(
            "statistics",
            JsonSerializer.Serialize(now.Statistics, ContractsJson.Options),
            JsonSerializer.Serialize(next.Statistics, ContractsJson.Options)
        );
        RequireUnchanged("evaluation.source", SourceOf(now), SourceOf(next));
        RequireUnchanged(
            "evaluation.compare_with",
            now.Evaluation?.CompareWith,
            next.Evaluation?.CompareWith
        );
        RequireUnchanged(
            "evaluation.target_min",
            now.Evaluation?.TargetMin,
            next.Evaluation?.TargetMin
        );
        RequireUnchanged(
            "evaluation.target_max",
            now.Evaluation?.TargetMax,
            next.Evaluation?.TargetMax
        );
        RequireUnchanged("evaluation.held_out", now.Evaluation?.HeldOut, next.Evaluation?.HeldOut);
        RequireUnchanged("privacy.mechanism", now.Privacy?.Mechanism, next.Privacy?.Mechanism);

        // All rounds of DP-FTRL are one mechanism.
        if (now.Privacy is { Mechanism: NoiseMechanism.Ftrl })
        {
            RequireUnchanged("privacy.noise", now.Privacy.Noise, next.Privacy!.Noise);

            // All rounds are charged as if they had the current pause, which is an upper bound only if it never grew.
            if (next.Cohort.SitOutRounds > now.Cohort.SitOutRounds)
                throw new InvalidInputException(
                    $"federated job '{now.Name}', cohort.sit_out_rounds: with 'mechanism: ftrl', the pause can only be shortened: expected at most {now.Cohort.SitOutRounds}, got {next.Cohort.SitOutRounds}."
                );
        }

        if (next.Privacy is { } privacy)
        {
            RequireNotIncreased("privacy.epsilon", now.Privacy!.Epsilon, privacy.Epsilon);
            RequireNotIncreased("privacy.delta", now.Privacy.Delta, privacy.Delta);
        }

        // A round that is already being aggregated cannot become the last one, so one more must follow.
        var isAggregating =
            state is
            { Round: not null, RoundPhase: RoundPhase.Combining or RoundPhase.Registering };
        var minRounds = state.Succeeded + (isAggregating && !state.IsMeasuring() ? 2 : 1);
        if (next.Stop.Rounds < minRounds && next.Stop.Rounds != now.Stop.Rounds)
            throw new InvalidInputException(
                $"federated job '{now.Name}', stop.rounds: expected at least {minRounds}, got {next.Stop.Rounds}. The job has already completed {state.Succeeded} of its rounds. To end the job now, cancel it."
            );

        static string SourceOf(FederatedSpec spec) =>
            spec.Evaluation is { OnDevices: true } ? "devices" : "dataset";

        void RequireUnchanged<T>(string key, T was, T wanted)
        {
            if (!Equals(was, wanted))
                throw new InvalidInputException(
                    $"federated job '{now.Name}', {key}: cannot be changed from '{was}' to '{wanted}' after submission. Submit a new job."
                );
        }

        void RequireNotIncreased(string key, double was, double wanted)
        {
            if (wanted > was)
                throw new InvalidInputException(
                    $"federated job '{now.Name}', {key}: cannot be increased from {was} to {wanted}. A higher value would weaken the privacy guarantee for devices that have already taken part."
                );
        }
    }

    /// <summary>Builds the job's catalog row.</summary>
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
                    SucceededRounds = job.SucceededRounds,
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
