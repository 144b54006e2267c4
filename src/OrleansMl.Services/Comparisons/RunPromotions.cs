using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Work;
using OrleansMl.Services.Models;
using OrleansMl.Services.Serving.Routing;
using static OrleansMl.Contracts.Models.RunPromotionStates;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Takes a version that an application trained through a <c>promote</c> task with <c>if: no_regression</c>. Only a request starts
/// that task, so a caller that gives up promotes nothing. Each request derives its step from stored state, so any number of callers may repeat it.
/// </summary>
internal sealed class RunPromotions(
    IGrainFactory grains,
    IModelSource source,
    RoutePush push,
    IProjects projects,
    TimeProvider time,
    IClusterUpgrade? upgrade = null,
    IOutcomeRowStore? loops = null
)
{
    private const int MaxAliasConflicts = 10;

    /// <inheritdoc cref="ITrainingGrain.PromoteAsync"/>
    public async Task<RunPromotion> AdvanceAsync(
        TrainingRunSnapshot run,
        bool checkOnly,
        bool always,
        CancellationToken cancellationToken
    )
    {
        if (run is not { Phase: TrainingRunPhase.Succeeded, Version: { } id })
            throw new ConflictException(
                $"Run '{run.Id}' has no version to promote: expected the phase Succeeded, got {run.Phase}."
            );

        var grain = grains.GetGrain<IModelGrain>(id.Name);
        if (
            await grain.GetVersionAsync(id.Version, cancellationToken) is not { } version
            || await grain.GetAsync(cancellationToken) is not { } model
        )
            throw new NotFoundException($"Model version {id} was deleted.");

        var promotion = await FindDecisionAsync(run, model, version, always, cancellationToken);
        if (promotion is null)
        {
            promotion = await DecideAsync(
                run,
                model,
                version,
                checkOnly,
                always,
                cancellationToken
            );
            await RecordAsync(version, promotion, cancellationToken);
        }

        if (!checkOnly && promotion.State is not Running)
            await push.SendAndWaitAsync(id.Name);
        return promotion;
    }

    private static RunPromotion WentLive(
        ModelSnapshot model,
        ModelVersionSnapshot version,
        string reason
    )
    {
        var trained =
            version.RowClass is { } rowClass && model.RowClasses is { } classes
                ? (
                    rowClass == classes.Current
                        ? classes.Trained
                        : classes.FindEarlier(rowClass)?.Trained
                )
                : null;
        return new()
        {
            State = trained > version.Id.Version ? Replaced : Promoted,
            Reason = reason,
        };
    }

    private static RunPromotion Describe(PromotedVersion result, string state) =>
        new()
        {
            State = state,
            Reason = result.Reason,
            Warnings = result.Warnings,
            Effects = result.Effects,
        };

    private static RunPromotion? FindReview(ModelSnapshot? model, ModelVersionId id) =>
        model?.Proposals.FirstOrDefault(each => each.Version == id.Version) switch
        {
            { IsApproved: false } declined => new()
            {
                State = Rejected,
                Reason = $"{declined.DecidedBy} declined it. {declined.DecisionReason}".TrimEnd(),
            },
            { IsApproved: true } => new()
            {
                State = Pending,
                Reason =
                    $"it is approved, but an operator has yet to run 'oml model alias {id.Name} champion {id.Version}'",
            },
            not null => new()
            {
                State = Pending,
                Reason = $"it is awaiting approval ('oml model approve {id}')",
            },
            null => null,
        };

    /// <summary>Returns what was decided before, or what prevents a decision now; null if the version is to be compared.</summary>
    private async Task<RunPromotion?> FindDecisionAsync(
        TrainingRunSnapshot run,
        ModelSnapshot model,
        ModelVersionSnapshot version,
        bool always,
        CancellationToken cancellationToken
    )
    {
        var number = version.Id.Version;
        if (version.Promotion is { Promoted: true } promoted)
            return WentLive(model, version, promoted.Reason);

        // Only the versions of a row class are held back for a comparison.
        if (version.RowClass is null)
            return VersionReferences.NumberOf(model, "") == number
                ? WentLive(model, version, "it was registered without a comparison")
                : new()
                {
                    State = Pending,
                    Reason =
                        $"it was registered without a class, so only an operator can promote it ('oml model promote {version.Id}')",
                };
        if (version.Promotion is not { Previous: not null } held)
            return WentLive(model, version, "it is the model's first version");

        if (
            model.History.LastOrDefault(change =>
                change.Alias == held.Alias && change.To == number
            ) is
            { } move
        )
        {
            var live = WentLive(model, version, $"{move.By} gave it the alias '{move.Alias}'");
            switch (
                await new RunTasks(grains, projects, run, time).FindMoverAsync(
                    move,
                    cancellationToken
                )
            )
            {
                case { EndedAt: null }:
                    return live with { State = Running };
                case { Phase: WorkPhase.Succeeded } task:
                    live = Describe(RunTasks.ResultOf<PromotedVersion>(task), live.State);
                    break;
            }

            await RecordAsync(version, live, cancellationToken);
            return live;
        }

        if (FindReview(model, version.Id) is { } review)
            return review;

        if (!always && held.State is Rejected)
            return new() { State = Rejected, Reason = held.Reason };

        if (!always && new ServingGate(model).FindSuspension(held.Alias) is { } suspension)
            return new() { State = Pending, Reason = suspension };

        var canary = (await source.GetTrafficAsync(model.Name, cancellationToken))?.Canary;
        if (canary is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) })
            return new()
            {
                State = Pending,
                Reason =
                    $"a canary release of version {canary.Candidate} is running. The same call after its end decides the promotion",
            };
        if (canary is not { Phase: CanaryPhase.RolledBack } || canary.Candidate != number)
            return null;

        var rejection = new RunPromotion
        {
            State = Rejected,
            Reason = "its canary release was rolled back",
        };
        await RecordAsync(version, rejection, cancellationToken);
        return rejection;
    }

    private async Task<RunPromotion> DecideAsync(
        TrainingRunSnapshot run,
        ModelSnapshot model,
        ModelVersionSnapshot version,
        bool checkOnly,
        bool always,
        CancellationToken cancellationToken
    )
    {
        var tasks = new RunTasks(grains, projects, run, time);
        var classes = model.RowClasses ?? new();
        var number = classes.FindEarlier(version.RowClass!)?.Version
            ?? VersionReferences.NumberOf(model, "");
        var isCompared = !always && !PromotionConfig.SkipsComparison(run.Spec.Config);
        var served =
            !isCompared || number == version.Id.Version || !model.IsServable(number)
                ? null
                : await grains
                    .GetGrain<IModelGrain>(model.Name)
                    .GetVersionAsync(number, cancellationToken);

        // A rule has no probabilities to compare, and must be beaten instead of only matched.
        if (
            served is { Lineage.IsRule: true }
            && served.RowClass == version.RowClass
            && loops is not null
        )
        {
            await loops.ChangeStateAsync(
                model.Name,
                state => state with { Rule = state.Rule with { Given = version.Id.Version } },
                cancellationToken
            );
            return new()
            {
                State = Rejected,
                Reason = "continuous training promotes it only if it clearly beats the rule",
            };
        }

        // Its rows become the first table of continuous training, even if the imported version stays.
        if (
            served is not null
            && ImportedChampions.IsChallenged(served, version)
            && loops is not null
        )
            await loops.ChangeStateAsync(
                model.Name,
                state => state with { Rule = state.Rule with { Given = version.Id.Version } },
                cancellationToken
            );

        // Keyed by the revision, because online learning may replace the served version faster than a comparison ends.
        var key = $"{classes.Revision}";

        // A silo that still has an earlier class must not take the champion from the callers of the new one. Approvals and rules guard
        // only the alias, so with them the version must go through it.
        var keepsChampion =
            !always
            && !model.Review.IsRequired
            && run.Spec.PromotionRules.Count == 0
            && classes.FindEarlier(version.RowClass!) is not null;
        if (served is not null && !checkOnly && !keepsChampion)
            return await PromoteAsync(
                run,
                tasks,
                $"{key} compared",
                served.Id,
                always,
                cancellationToken
            );

        var check = served is null
            ? new RunPromotion
            {
                State = Passed,
                Reason = isCompared
                    ? "no other version is served"
                    : "its promotion was unconditional",
            }
            : await CheckAsync(tasks, key, version, served, cancellationToken);
        if (checkOnly || check.State is not Passed)
            return check;
        if (keepsChampion)
            return await ServeEarlierClassAsync(model, version.Id, check, cancellationToken);

        var promotion = await PromoteAsync(
            run,
            tasks,
            check.Reason,
            null,
            always,
            cancellationToken
        );
        return promotion.State is Promoted
            ? check with
            {
                State = Promoted,
                Effects = promotion.Effects,
            }
            : promotion;
    }

    private async Task<RunPromotion> ServeEarlierClassAsync(
        ModelSnapshot model,
        ModelVersionId id,
        RunPromotion check,
        CancellationToken cancellationToken
    ) =>
        await grains.GetGrain<IEarlierClasses>(id.Name).ServeAsync(id.Version, cancellationToken)
            ? check with
            {
                State = Promoted,
                Warnings =
                [
                    $"Version {id.Version} serves only its own class, because the champion, version {VersionReferences.NumberOf(model, "")}, was trained for a later one. The option AlwaysPromote makes an earlier class the champion again.",
                ],
            }
            : check with
            {
                State = Running,
            };

    /// <summary>Applies <c>no_regression</c> through an <c>evaluate</c> task, which moves no alias.</summary>
    private async Task<RunPromotion> CheckAsync(
        RunTasks tasks,
        string key,
        ModelVersionSnapshot candidate,
        ModelVersionSnapshot served,
        CancellationToken cancellationToken
    )
    {
        var judge = new NoRegressionJudge(grains, candidate, served);
        PromotionCheck check;
        try
        {
            if (candidate.Lineage.Privacy is not null)
                throw new InvalidInputException(PromotionComparisons.PrivateRows);

            var document = new { model = candidate.Id, against = served.Id };
            var task = await tasks.AdvanceAsync(
                EvaluateWork.Kind,
                key,
                document,
                cancellationToken
            );
            if (task.EndedAt is null)
                return new()
                {
                    State = Running,
                    Reason = $"task {task.Id} is comparing it with {served.Id}",
                };

            var comparison = RunTasks.ResultOf<ModelComparison>(task);
            check = await judge.DecideAsync(comparison, isHoldOut: false, cancellationToken);
        }
        catch (InvalidInputException error)
        {
            check = await judge.DecideWithoutComparisonAsync(error.Message, cancellationToken);
        }

        return new()
        {
            State = check.IsPassed ? Passed : Rejected,
            Reason = check.Reason,
            Warnings = check.Warnings,
        };
    }

    /// <param name="against">The version to compare with; null for no comparison.</param>
    private async Task<RunPromotion> PromoteAsync(
        TrainingRunSnapshot run,
        RunTasks tasks,
        string key,
        ModelVersionId? against,
        bool always,
        CancellationToken cancellationToken
    )
    {
        var id = run.Version!.Value;
        var rules = run.Spec.PromotionRules;

        // A silo of the previous release would reject the key.
        var isMarked =
            !always && (upgrade is null || !await upgrade.IsOpenAsync(cancellationToken));
        var document = new
        {
            model = id,
            automatic = isMarked ? true : (bool?)null,
            against,
            alias = run.Spec.PromotionAlias,
            @if = against is null ? "any" : PromotionComparisons.NoRegression,
            when = rules.Count > 0 ? rules : null,
        };
        var task = await tasks.AdvanceAsync(PromoteWork.Kind, key, document, cancellationToken);
        var running = new RunPromotion { State = Running, Reason = $"task {task.Id} is deciding" };
        if (task.EndedAt is null)
            return running;

        // An online run may move the alias at the same time. The next request resumes the task.
        if (
            task is { Phase: WorkPhase.Failed, Attempt: < MaxAliasConflicts }
            && WorkError.Of(task) is ConflictException
        )
            return running;

        var result = RunTasks.ResultOf<PromotedVersion>(task);
        if (result.IsPromoted)
            return Describe(result, Promoted);

        var model = await source.FindAsync(id.Name, cancellationToken);
        var isSuspended =
            !always
            && model is not null
            && new ServingGate(model).FindSuspension(run.Spec.PromotionAlias) is not null;
        return FindReview(model, id)
            ?? new()
            {
                State = result.IsLasting || (rules.Count > 0 && !isSuspended) ? Rejected : Pending,
                Reason = result.Reason,
            };
    }

    private Task RecordAsync(
        ModelVersionSnapshot version,
        RunPromotion promotion,
        CancellationToken cancellationToken
    ) =>
        promotion.State is Promoted or Replaced or Rejected
            ? grains
                .GetGrain<IHeldVersion>($"{version.Id}")
                .RecordAsync(
                    version.Promotion! with
                    {
                        Promoted = promotion.State is not Rejected,
                        Reason = promotion.Reason,
                        State = promotion.State is Rejected ? Rejected : Promoted,
                    },
                    cancellationToken
                )
            : Task.CompletedTask;
}
