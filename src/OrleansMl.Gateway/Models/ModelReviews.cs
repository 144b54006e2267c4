using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Gateway.Models;

/// <summary>Approves versions. What was approved and didn't get its alias, because a silo died between, gets it when it is approved again.</summary>
internal sealed class ModelReviews(IGrainFactory grains, VersionWarmUp warmUp, ModelRoutes routes)
{
    /// <summary>Approves a version and lets it answer, when every silo that serves has it.</summary>
    public async Task<ModelSnapshot> ApproveAsync(
        ModelVersionId version,
        ProposalRequest ask,
        string by,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(version.Name);
        var before = await grain.GetAsync(cancellationToken);
        if (!ask.KeepsAlias && before?.StoredVersions?.ContainsKey(version.Version) == true)
            ServedAliases.RequireNoOutage(
                before,
                PromotionPolicy.ChampionAlias,
                version.Version,
                $"To approve the version without making it the champion, run 'oml model approve {version} --keep-alias'."
            );
        else if (!ask.KeepsAlias)
            await warmUp.WarmAsync(version, cancellationToken);

        var model = await grain.DecideAsync(
            version.Version,
            isApproved: true,
            ask.Reason ?? "",
            by,
            cancellationToken
        );
        if (ask.KeepsAlias)
            return model;
        var proposal = model.Proposals.First(proposal => proposal.Version == version.Version);
        model = await grain.MoveAliasAsync(
            new AliasMove
            {
                CommandId = $"approve/{version}/{proposal.DecidedAt:O}",
                Alias = PromotionPolicy.ChampionAlias,
                Version = version.Version,
                Reason =
                    $"approved{(proposal.DecisionReason.Length > 0 ? $": {proposal.DecisionReason}" : "")}",
                By = by,
            },
            cancellationToken
        );
        routes.Invalidate(version.Name);
        return model;
    }
}
