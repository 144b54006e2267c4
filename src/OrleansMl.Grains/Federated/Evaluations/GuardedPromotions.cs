using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;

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
        if (spec.Promotion is null || result.Comparison is not { } comparison)
            return registration;

        return registration with
        {
            Guard = new RegistrationGuard { Expected = comparison.Served, KeepsVersion = true },
            ChampionEvaluations =
                comparison.IsChampion && result.Compared is { } scores ? [scores] : null,
            PromotionObstacle = comparison.Obstacle,
        };
    }
}
