using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Features;
using OrleansMl.Core.Deletion;
using OrleansMl.Core.Effects;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Effects;

/// <summary>Finds the models and views that keep an earlier definition of a feature view.</summary>
internal sealed class FeatureViewEffects(
    ResourceUsers users,
    IEnumerable<DeletionRule> rules,
    ModelSignatures signatures
)
{
    public async IAsyncEnumerable<Effect> FindAsync(FeatureViewChange change, ClusterScan scan)
    {
        var rule = rules.Single(each => each.Kind == DeletionKinds.FeatureView);
        if (change.Version == 1 || await rule.DescribeAsync(change.Resource, scan) is not { } view)
            yield break;

        foreach (var dependent in view.Dependents)
        {
            if (
                dependent is not { IsBlocking: true, Resource: { Kind: DeletionKinds.Model } model }
            )
                continue;

            var signature = await signatures.GetAsync(
                new(model.Whole().Name, model.Version()!.Value),
                scan.Token
            );
            if (
                signature.Inputs.Select(input => input.Feature?.View).FirstOrDefault(IsEarlier) is
                { } used
            )
                yield return Effect.Stays(
                    dependent,
                    $"It keeps reading {used}, on which it was trained. To use the new definition, retrain it."
                );
        }

        foreach (var usage in await users.ListAsync(change.Resource, scan))
        {
            if (usage.Definition is FeatureViewSummary && IsEarlier(usage.Target))
                yield return Effect.Stays(
                    usage.User,
                    $"It keeps reading {usage.Target}. To use the new definition, save it again."
                );
        }

        bool IsEarlier(string? id) =>
            id?.Split('@') is [var name, var version]
            && name == change.View
            && version != $"{change.Version}";
    }
}
