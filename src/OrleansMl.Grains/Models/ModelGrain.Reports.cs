using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Models;
using OrleansMl.Services.Lineage;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Models;

// Promotion rules that test a report, which cannot exist before its version does.
internal sealed partial class ModelGrain
{
    /// <summary>Applies the rules that need no report. If they hold and others remain, the decision is left to a task.</summary>
    private async Task<(
        PromotionDecision? Decision,
        DeferredPromotion? Deferred
    )> DecidePromotionAsync(
        ModelVersionId id,
        ModelRegistration registration,
        IReadOnlyList<PromotionRule> rules,
        CancellationToken cancellationToken
    )
    {
        var alias = registration.PromotionAlias;
        var previous = FindAlias(_state.Current.Aliases, alias);
        var decision = PromotionPolicy.Decide(
            alias,
            previous,
            [.. rules.Where(rule => !rule.TestsReports)],
            registration.Evaluations,
            rules.Count == 0 ? null : await FindChampionAsync(registration, cancellationToken),
            registration.Warnings
        );
        if (decision is { Promoted: false } || !rules.Any(rule => rule.TestsReports))
            return (decision, null);

        var task = projects.Qualify(
            projects.OwnerOf(Name),
            $"promote-{Derivations.HashOf($"{id}")[..16]}"
        );
        var waiting = string.Join(
            " and ",
            rules.Where(rule => rule.TestsReports).Select(rule => $"'{rule.Text}'")
        );
        return (
            new PromotionDecision
            {
                Alias = alias,
                Promoted = false,
                Previous = previous,
                Reason =
                    $"{waiting} cannot be checked until the version's report is ready. A background task will compute the report and then decide whether to promote the version. To follow the task, run: oml work watch {task}",
            },
            new DeferredPromotion
            {
                Task = task,
                Version = id,
                Alias = alias,
                Rules = [.. registration.PromotionRules],
                RegisteredAt = time.GetUtcNow(),
                Initiators = Initiators.Current,
            }
        );
    }
}
