using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Models;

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
        registration = registration with
        {
            SkipsComparison = spec.Promotion?.SkipsComparison == true,
        };
        if (spec.Promotion is null || result.Comparison is not { } comparison)
            return registration;

        var replaced = comparison.Served.Aliased;
        if (replaced == 0 && spec.Promotion.Alias == PromotionPolicy.ChampionAlias)
            replaced = comparison.Served.Latest;
        var isRescored =
            comparison.Version is { } version
            && (version.Name, version.Version) == (spec.Model.RegisterAs, replaced);
        return registration with
        {
            ReplacedEvaluation = isRescored ? result.Compared : null,
            Guard = new RegistrationGuard { Expected = comparison.Served, KeepsVersion = true },
            ChampionEvaluations =
                comparison.IsChampion && result.Compared is { } scores ? [scores] : null,
            PromotionObstacle = comparison.Obstacle,
        };
    }
}
