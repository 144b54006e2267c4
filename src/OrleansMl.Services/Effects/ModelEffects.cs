using System.Globalization;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Events;
using OrleansMl.Services.Serving.Pipelines;
using OrleansMl.Services.Training.Online;

namespace OrleansMl.Services.Effects;

/// <summary>Finds the effects of an alias move or a new version. Each verdict comes from the code by which the dependent chooses its version.</summary>
internal sealed class ModelEffects(
    ResourceUsers users,
    IModelSource source,
    SubscriptionVersions subscriptions,
    PipelinePlans pipelines,
    OnlineContinuations online,
    IEnumerable<ModelEffectSource> modules,
    TimeProvider time
)
{
    public async IAsyncEnumerable<Effect> FindAsync(ModelChange change, ClusterScan scan)
    {
        if (await source.FindAsync(change.Model, scan.Token) is not { } model)
            yield break;

        var move = new ModelMove(change, model, time.GetUtcNow());
        var warning = await WarnCallersAsync(move, change, scan.Token);
        if (warning is not null)
            yield return Effect.AtRisk(new($"callers of '{model.Name}'"), warning);
        if (
            change.Alias is { } alias
            && await AssessTrafficAsync(change, alias, scan.Token) is { } traffic
        )
            yield return traffic;
        foreach (var module in modules)
        {
            await foreach (
                var effect in module.FindAsync(change, move, warning is not null, scan.Token)
            )
                yield return effect;
        }

        foreach (var usage in await users.ListAsync(change.Resource, scan))
        {
            if (
                usage.Definition is not null
                && await AssessAsync(usage, move, warning, scan.Token) is { } effect
            )
                yield return effect;
        }
    }

    private async Task<Effect?> AssessAsync(
        ResourceUsage usage,
        ModelMove move,
        string? warning,
        CancellationToken cancellationToken
    )
    {
        var user = usage.User;
        if (usage.Definition is TrainingRunSnapshot run)
            return await AssessRunAsync(user, run, move, cancellationToken);
        if (move.Previous is { } previous && usage.Reference == $"{previous}")
            return Effect.Stays(user, $"It stays on version {previous}, which it names by number.");
        if (!move.Affects(usage.Reference))
            return null;
        foreach (var module in modules)
        {
            if (await module.AssessAsync(usage, move, cancellationToken) is { } effect)
                return effect;
        }

        if (move.Resolve(usage.Reference) is not { } version)
            return Effect.AtRisk(
                user,
                $"It needs '{usage.Target.TrimEnd('@')}', which leads to no version that can be served."
            );
        if (move.IsPlanned)
            return Planned(user, version);

        return usage.Definition switch
        {
            ConsumerGroupSnapshot group => await AssessSubscriptionAsync(
                user,
                group,
                move,
                version,
                cancellationToken
            ),
            ModelVersionSnapshot pipeline => await AssessPipelineAsync(
                usage,
                pipeline.Id,
                move,
                version,
                cancellationToken
            ),
            FlowSummary => Effect.Follows(
                user,
                $"Its next runs use version {version}, unless a step names another."
            ),
            _ when warning is not null => Effect.AtRisk(
                user,
                $"Its next runs use version {version}, whose inputs or outputs differ."
            ),
            _ => Effect.Follows(user, $"Its next runs use version {version}."),
        };
    }

    private async Task<Effect?> AssessRunAsync(
        Dependent user,
        TrainingRunSnapshot run,
        ModelMove move,
        CancellationToken cancellationToken
    )
    {
        if (run.Spec.Topic is null)
            return null;

        foreach (var reference in move.References)
        {
            if (move.Resolve(reference) is not { } version)
                continue;
            if (move.IsPlanned)
                return Planned(user, version);

            var alias = reference.Length == 0 ? PromotionPolicy.ChampionAlias : reference;
            if (
                await online.PreviewAsync(
                    run,
                    new(move.After.Name, version),
                    alias,
                    cancellationToken
                ) is
                { } effect
            )
                return effect.Continues
                    ? Effect.Follows(user, effect.Description)
                    : Effect.Stays(user, effect.Description);
        }
        return null;
    }

    private async Task<Effect> AssessSubscriptionAsync(
        Dependent user,
        ConsumerGroupSnapshot group,
        ModelMove move,
        int version,
        CancellationToken cancellationToken
    )
    {
        var choice = await subscriptions.ChooseAsync(
            group,
            move.After,
            version,
            scored: null,
            cancellationToken
        );
        if (SubscriptionVersions.Explain(choice) is { } reason)
            return Effect.Stays(user, reason);
        return await subscriptions.RejectsNewestAsync(group, choice.Current, cancellationToken)
            ? Effect.AtRisk(
                user,
                $"The topic's newest event fits neither version {version} nor an earlier version of the subscription."
            )
            : Effect.Follows(user, $"Version {version} scores its next events.");
    }

    private async Task<Effect> AssessPipelineAsync(
        ResourceUsage usage,
        ModelVersionId pipeline,
        ModelMove move,
        int version,
        CancellationToken cancellationToken
    )
    {
        var (steps, problem) = await pipelines.PrepareAsync(pipeline, cancellationToken);
        if (steps is null)
            return Effect.AtRisk(usage.User, problem ?? "It was deleted.");

        var choice = await steps.ChooseAsync(
            new(usage.Name, usage.Reference),
            move.After,
            version,
            cancellationToken
        );
        if (PipelineSteps.Explain(choice) is not { } reason)
            return Effect.Follows(usage.User, $"Its steps call version {version}.");
        return choice.Stays ? Effect.Stays(usage.User, reason) : Effect.AtRisk(usage.User, reason);
    }

    // Moving the alias back looks like a rollback, but a split or a bandit keeps the versions that it names by number.
    private async Task<Effect?> AssessTrafficAsync(
        ModelChange change,
        string alias,
        CancellationToken cancellationToken
    )
    {
        var traffic = (await source.GetPolicyAsync(change.Model, cancellationToken)).Policy.Traffic;
        if (
            traffic is null
            || (alias != PromotionPolicy.ChampionAlias && !traffic.Aliases.Contains(alias))
        )
            return null;

        var others = traffic
            .Split.Where(share => share.Weight > 0)
            .Select(share => share.Version)
            .Concat(traffic.Bandit?.Versions ?? [])
            .Where(reference =>
                int.TryParse(reference, CultureInfo.InvariantCulture, out var number)
                && number != change.Version
            )
            .ToList();
        return others.Count == 0
            ? null
            : Effect.Stays(
                new($"the traffic policy of '{change.Model}'"),
                $"It still routes requests to version {string.Join(" and ", others)}. To stop that, run 'oml model traffic set {change.Model} --none'."
            );
    }

    private async Task<string?> WarnCallersAsync(
        ModelMove move,
        ModelChange change,
        CancellationToken cancellationToken
    ) =>
        move is { IsPlanned: false, Previous: { } previous }
        && change.Version is { } version
        && move.After.IsServable(version)
        && await source.FindVersionAsync(new(change.Model, previous), cancellationToken)
            is { } served
        && await source.FindVersionAsync(new(change.Model, version), cancellationToken) is { } next
            ? SignatureChanges.Warn(served, next)
            : null;

    private static Effect Planned(Dependent user, int version) =>
        Effect.Follows(
            user,
            $"It moves to version {version} if it can use that version, and otherwise stays on its current one."
        );
}
