using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Federated.Measurements;

namespace OrleansMl.Grains.Federated.Evaluations;

/// <summary>Ties a version's promotion to the evaluation that justifies it. The model's grain checks that atomically.</summary>
internal static class GuardedPromotions
{
    public static ModelRegistration GuardedBy(
        this ModelRegistration registration,
        FederatedSpec spec,
        CombinedRound result
    )
    {
        if (
            spec.Promotion is null
            || (result.Comparison ?? FindStoredComparison(spec)) is not { } comparison
        )
            return registration;

        return registration with
        {
            Guard = new RegistrationGuard { Expected = comparison.Served, KeepsVersion = true },
            ChampionEvaluations =
                comparison.IsChampion && result.Compared is { } scores ? [scores] : null,
            PromotionObstacle = comparison.Obstacle,
        };
    }

    /// <summary>A round that release 0.7.0 opened has compared with the version that the alias had at submission.</summary>
    private static RoundComparison? FindStoredComparison(FederatedSpec spec) =>
        ComparedAlias.Of(spec) is not null
        && spec.Evaluation!.CompareWith is { } compared
        && compared.Name == spec.Model.RegisterAs
            ? new RoundComparison
            {
                Served = new() { Champion = compared.Version, Aliased = compared.Version },
            }
            : null;
}
