using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Work;
using OrleansMl.Services.Serving.Routing;
using static OrleansMl.Contracts.Models.RunPromotionStates;

namespace OrleansMl.Services.Comparisons;

/// <summary>
/// Takes a version that an application trained through an <c>evaluate</c> task and a <c>promote</c> task. Only a request starts the next
/// step, so a caller that gives up promotes nothing. Each request derives its step from stored state, so any number of callers may repeat it.
/// </summary>
internal sealed class RunPromotions(
    IGrainFactory grains,
    IModelSource source,
    RoutePush push,
    IProjects projects,
    TimeProvider time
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

        var tasks = new RunTasks(grains, projects, run, time);
        var promotion = await FindDecisionAsync(run, model, version, always, cancellationToken);
        if (promotion is null)
        {
            promotion = always
                ? new() { State = Passed, Reason = "its promotion was unconditional" }
                : await new RetrainingComparison(grains, tasks).CheckAsync(
                    model,
                    version,
                    cancellationToken
                );
            if (promotion.State is Passed && !checkOnly)
                promotion = await PromoteAsync(run, tasks, promotion, cancellationToken);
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

        // Releases up to 0.6.0 did not hold versions back.
        if (version.RowClass is null)
            return ModelRoutes.NumberOf(model, "") == number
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
            await RecordAsync(version, live, cancellationToken);
            return live;
        }

        if (FindReview(model, version.Id) is { } review)
            return review;
        if (held != run.Promotion && !always)
            return new() { State = Rejected, Reason = held.Reason };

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

    private async Task<RunPromotion> PromoteAsync(
        TrainingRunSnapshot run,
        RunTasks tasks,
        RunPromotion passed,
        CancellationToken cancellationToken
    )
    {
        var id = run.Version!.Value;
        var rules = run.Spec.PromotionRules;
        var document = new
        {
            model = id,
            alias = run.Spec.PromotionAlias,
            @if = "any",
            when = rules.Count > 0 ? rules : null,
        };
        var task = await tasks.AdvanceAsync(
            PromoteWork.Kind,
            passed.Reason,
            document,
            cancellationToken
        );
        if (task.EndedAt is null)
            return passed with { State = Running };

        // An online run may move the alias at the same time. The next request resumes the task.
        if (
            task is { Phase: WorkPhase.Failed, Attempt: < MaxAliasConflicts }
            && WorkError.Of(task) is ConflictException
        )
            return passed with { State = Running };

        var result = RunTasks.ResultOf<PromotedVersion>(task);
        if (result.IsPromoted)
            return passed with { State = Promoted, Effects = result.Effects };

        return FindReview(await source.FindAsync(id.Name, cancellationToken), id)
            ?? new() { State = rules.Count > 0 ? Rejected : Pending, Reason = result.Reason };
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
                    },
                    cancellationToken
                )
            : Task.CompletedTask;
}
