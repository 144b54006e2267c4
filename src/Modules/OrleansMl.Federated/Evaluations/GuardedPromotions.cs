using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training.Online;
using OrleansMl.Core.Models;
using OrleansMl.Federated.Core.Measurements;

namespace OrleansMl.Federated.Evaluations;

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
            PromotionObstacle = FindObstacle(spec, comparison, isRescored),
        };
    }

    private static string? FindObstacle(
        FederatedSpec spec,
        RoundComparison comparison,
        bool isRescored
    )
    {
        if (comparison.Obstacle is { } obstacle)
            return ComparedAlias.IsOptional(spec) ? null : obstacle;
        if (spec.Evaluation is { OnDevices: true, HeldOut: null })
            return null;

        // The champion's stored scores describe other examples, and probably other people.
        if (
            spec.Evaluation is { OnDevices: true }
            && comparison is { IsChampion: false, Served.Champion: > 0 }
            && ComparedAlias.TestsChampion(spec)
        )
            return "a rule names the champion, which devices did not score on the same examples. Set 'evaluation.compare_with' to it";
        return isRescored && !spec.Promotion!.SkipsComparison ? comparison.Objection : null;
    }
}
