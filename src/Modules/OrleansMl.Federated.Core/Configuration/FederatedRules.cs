using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Models;
using OrleansMl.Federated.Core.Rounds.Strategies;

namespace OrleansMl.Federated.Core.Configuration;

/// <summary>Cross-key validation rules, which apply however a spec was created.</summary>
public static class FederatedRules
{
    /// <summary>Rejects a spec with incompatible settings.</summary>
    /// <exception cref="InvalidInputException">The message lists everything that is wrong.</exception>
    public static void Check(FederatedSpec spec)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var problems = Find(spec, JobReferences.Of(spec)).ToList();
        if (problems.Count > 0)
            throw new InvalidInputException(
                $"federated job '{spec.Name}': {string.Join(" ", problems)}"
            );
    }

    internal static IEnumerable<FederatedProblem> Find(
        FederatedSpec spec,
        JobReferences references
    ) =>
        [
            .. Cohort(spec.Cohort),
            .. Work(spec),
            .. Strategy(spec),
            .. Scores(spec, references.HasDataset),
            .. MeasurementRules.Find(spec, references),
            .. TrustRules.Find(spec),
            .. ClusterRules.Find(spec),
            .. NewtonRules.Find(spec),
        ];

    private static IEnumerable<FederatedProblem> Cohort(CohortSpec cohort)
    {
        if (cohort.Quorum > cohort.Size)
            yield return new(
                "cohort.quorum",
                $"expected at most cohort.size ({cohort.Size:N0}), got {cohort.Quorum:N0}; no round could succeed."
            );
        var poisson = cohort.Selection is CohortSelection.Poisson;
        if (poisson && !(cohort.Rate is > 0 and <= 1))
            yield return new(
                "cohort.rate",
                "'selection: poisson' requires a sampling probability per device, for example 0.001."
            );
        if (!poisson && cohort.Rate != 0)
            yield return new(
                "cohort.rate",
                $"only applies to 'selection: poisson', but the selection is {cohort.Selection}; remove it."
            );
        if (poisson && cohort.Overprovision != 1)
            yield return new(
                "cohort.overprovision",
                "over-provisioning would weaken the privacy guarantee of 'selection: poisson'; remove it."
            );
    }

    private static IEnumerable<FederatedProblem> Work(FederatedSpec spec)
    {
        var work = spec.Work;
        if (work.Epochs is null == work.Steps is null)
            yield return new(
                "work.steps",
                "expected either epochs or steps, got "
                    + (work.Steps is null ? "neither." : "both; remove one.")
            );
        if (spec.Secure is not null)
            yield break;
        // A round's sum must fit in 64-bit integers with enough precision left.
        string? problem = null;
        try
        {
            _ = RoundScale.Bits(spec);
        }
        catch (ArgumentException error)
        {
            problem = error.Message;
        }
        if (problem is null)
            yield break;
        // q-FedAvg weights updates by loss, so the number of examples has no effect on its scale.
        if (spec.Strategy.Type == QFedAvg.Type)
            yield return new(
                "strategy.max_loss",
                "qfedavg gives each update the weight loss^q. With these settings, the weights can become too large to sum precisely. Lower strategy.max_loss or strategy.q."
            );
        else
            yield return new("work.max_examples", problem);
    }

    private static IEnumerable<FederatedProblem> Strategy(FederatedSpec spec)
    {
        var type = spec.Strategy.Type;
        if (type != FedBuff.Type)
            yield break;
        if (spec.Cohort.Selection is not CohortSelection.Arrival)
            yield return new(
                "cohort.selection",
                $"{type} is asynchronous and does not sample devices per round: expected 'arrival', got {spec.Cohort.Selection}."
            );
    }

    private static IEnumerable<FederatedProblem> Scores(FederatedSpec spec, bool scored)
    {
        foreach (
            var problem in Conditions("stop", spec.Stop.When)
                .Concat(Conditions("promotion", spec.Promotion?.When ?? []))
        )
            yield return problem;
        if (spec.Evaluation is { DevicesEvery: 0, OnDevices: false } && !scored)
            yield return new(
                "evaluation.dataset",
                "the job has nothing to evaluate on: expected a dataset stored in the cluster. To evaluate on the devices instead, set 'evaluation.source: devices'."
            );
        if (scored)
            yield break;
        const string Lack =
            "requires the server to evaluate the model on a central dataset; set evaluation.dataset.";
        if (spec.Screening.MaxLossRatio > 0)
            yield return new("screening.max_loss_ratio", Lack);
        if (spec.Evaluation is { OnDevices: true })
            yield break;

        const string NoMetrics =
            "requires the model's metrics; set evaluation.dataset or 'evaluation.source: devices'.";
        if (spec.Stop.When.Count > 0)
            yield return new("stop.when", NoMetrics);
        if (spec.Promotion is { When.Count: > 0 })
            yield return new("promotion.when", NoMetrics);
    }

    private static IEnumerable<FederatedProblem> Conditions(
        string section,
        IReadOnlyList<string> rules
    )
    {
        for (var i = 0; i < rules.Count; i++)
        {
            if (!PromotionRule.TryParse(rules[i], out var rule, out var error))
                yield return new($"{section}.when[{i}]", $"'{rules[i]}', {error}");
            else if (rule.TestsWarnings)
                yield return new(
                    $"{section}.when[{i}]",
                    $"'{rules[i]}': models from a federated job have no training warnings to check, because the training data stays on the devices. Use only metrics in this condition."
                );
            else if (section == "stop" && rule.TestsReports)
                yield return new(
                    $"{section}.when[{i}]",
                    $"'{rules[i]}': stop conditions cannot refer to a model report, because reports are not created for individual rounds. Use this condition under 'promotion'."
                );
            else if (section == "stop" && rules[i].Contains("champion.", StringComparison.Ordinal))
                yield return new(
                    $"{section}.when[{i}]",
                    $"'{rules[i]}': stop conditions cannot refer to the champion. Compare the job's own metrics with fixed numbers instead."
                );
        }
    }
}
