using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Security;
using OrleansMl.Services.Serving.Rollout;
using OrleansMl.Services.Serving.Routing;
using static System.FormattableString;

namespace OrleansMl.Gateway.Comparisons;

/// <summary>Approves versions. If a silo fails between the approval and the alias move, approving again completes the move.</summary>
internal sealed class ModelReviews(
    IGrainFactory grains,
    VersionWarmUp warmUp,
    ModelRoutes routes,
    IAuditLog audit
)
{
    /// <summary>Approves a version and routes traffic to it once every serving silo has loaded it.</summary>
    public async Task<ModelSnapshot> ApproveAsync(
        ModelVersionId version,
        ProposalRequest request,
        string by,
        CancellationToken cancellationToken
    )
    {
        var grain = grains.GetGrain<IModelGrain>(version.Name);
        var before = await grain.GetAsync(cancellationToken);

        // A repeated approval finds its own version at the alias.
        var expected =
            before?.StageOf(version.Version) is VersionStage.Production ? null : request.Expected;
        if (before is not null)
            new ServingGate(before).RequireSeen(PromotionPolicy.ChampionAlias, expected);
        if (!request.KeepsAlias && before?.StoredVersions?.ContainsKey(version.Version) == true)
            ServedAliases.RequireNoOutage(
                before,
                PromotionPolicy.ChampionAlias,
                version.Version,
                $"To approve the version without making it the champion, run 'oml model approve {version} --keep-alias'."
            );
        else if (!request.KeepsAlias)
            await warmUp.WarmAsync(version, cancellationToken);

        var model = await grain.DecideAsync(
            version.Version,
            isApproved: true,
            request.Reason ?? "",
            by,
            cancellationToken
        );
        return request.KeepsAlias
            ? model
            : await PromoteAsync(model, version, expected, by, cancellationToken);
    }

    /// <summary>Makes an approved version the champion. The move gets its own audit entry, so that a search for alias moves finds it.</summary>
    private async Task<ModelSnapshot> PromoteAsync(
        ModelSnapshot before,
        ModelVersionId version,
        int? expected,
        string by,
        CancellationToken cancellationToken
    )
    {
        var proposal = before.Proposals.First(each => each.Version == version.Version);
        var move = new AliasMove
        {
            CommandId = Invariant($"approve/{version}/{proposal.DecidedAt:O}"),
            Alias = PromotionPolicy.ChampionAlias,
            Version = version.Version,
            Expected = expected,
            Reason =
                $"approved{(proposal.DecisionReason.Length > 0 ? $": {proposal.DecisionReason}" : "")}",
            By = by,
        };
        var from = before.Aliases.GetValueOrDefault(move.Alias);
        if (from == version.Version)
            return await MoveAsync();

        var entry = new AuditEntry(
            by,
            "model.alias.move",
            $"model/{version.Name}",
            AuditOutcome.Asked,
            $"{move.Alias}: {(from == 0 ? "no version" : $"version {from}")} -> version {version.Version} (proposed by {proposal.By}): {move.Reason}",
            Request: Guid.NewGuid().ToString("N")
        );
        await audit.RecordAsync(entry, cancellationToken);
        var after = await MoveAsync();

        // An approval that is repeated after a rollback only replays its first response.
        var outcome = after.History.Except(before.History).Any()
            ? entry with
            {
                Outcome = AuditOutcome.Done,
            }
            : entry with
            {
                Outcome = AuditOutcome.Refused,
                Detail = $"the approval of version {version.Version} was already applied",
            };
        await audit.RecordAsync(outcome, CancellationToken.None);
        return after;

        async Task<ModelSnapshot> MoveAsync()
        {
            var moved = await grains
                .GetGrain<IModelGrain>(version.Name)
                .MoveAliasAsync(move, cancellationToken);
            routes.Invalidate(version.Name);
            return moved;
        }
    }
}
