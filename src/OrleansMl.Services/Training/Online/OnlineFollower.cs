using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Training.Online;

/// <summary>Decides for one attempt whether its weights may still learn, and moves the run to the served version if not. Not thread-safe.</summary>
internal sealed class OnlineFollower(
    IGrainFactory grains,
    OnlineContinuations continuations,
    IEventLog log,
    TimeProvider time,
    AttemptAssignment assignment
)
{
    /// <summary>An obstacle such as a missing share can vanish while the served version stays the same.</summary>
    private static readonly TimeSpan ReplanInterval = TimeSpan.FromSeconds(15);

    private readonly TrainingRunSpec _spec = assignment.Spec;
    private TrainingRunSnapshot? _run;
    private (ModelVersionId Version, long At, ContinuationPlan Plan)? _planned;
    private long _delivered;

    /// <summary>Whether the run has another start version now, which only a new attempt can load.</summary>
    public bool IsSuperseded { get; private set; }

    private IOnlineRunGrain Grain => grains.GetGrain<IOnlineRunGrain>(assignment.Run.Value);

    private bool HasLearned => assignment.ResumeFrom is not null || _delivered > 0;

    /// <summary>Returns the position to read from, given the worker's.</summary>
    public async Task<string> LocateAsync(string position, CancellationToken cancellationToken) =>
        HasLearned
            ? position
            : (await Grain.GetOnlineAsync(cancellationToken))?.Position ?? position;

    /// <summary>
    /// Returns the events that the worker may learn, or null if they must stay in the topic. They are read before this call, so old weights
    /// never consume an event that was published after a promotion.
    /// </summary>
    /// <param name="obstacle">The worker's reason for withholding a version, or null.</param>
    public async Task<IReadOnlyList<LoggedEvent>?> AdmitAsync(
        IReadOnlyList<LoggedEvent> events,
        TopicPosition from,
        TopicPosition next,
        string? obstacle,
        CancellationToken cancellationToken
    )
    {
        if (await ReviewAsync(from, cancellationToken) is not { } state)
            return null;

        var (filtered, complete) = EventColumns.Filter(state, [.. events.Where(EventKeys.IsData)]);
        if (complete.Count > 0 || obstacle is not null)
            filtered = filtered with { EventProblem = obstacle };
        if (events.Count > 0 && complete.Count == 0 && !HasLearned)
            filtered = filtered with { Position = $"{next}" };
        if (filtered != state)
            await Grain.SaveOnlineAsync(
                assignment.Attempt,
                filtered,
                continued: null,
                cancellationToken
            );
        return complete;
    }

    public void CountDelivered(int events) => _delivered += events;

    /// <summary>Compares the model with what the run has seen. Returns the saved state, or null if the attempt may neither learn nor register.</summary>
    /// <param name="position">The position of the first event that the worker has not received.</param>
    public async Task<OnlineState?> ReviewAsync(
        TopicPosition position,
        CancellationToken cancellationToken
    )
    {
        var stored = await Grain.GetOnlineAsync(cancellationToken);
        IsSuperseded = stored?.FirstAttempt > assignment.Attempt;
        if (IsSuperseded)
            return null;

        _run ??= await grains
            .GetGrain<ITrainingRunGrain>(assignment.Run.Value)
            .GetAsync(cancellationToken);
        var model = await grains.GetGrain<IModelGrain>(_spec.Model).GetAsync(cancellationToken)
            ?? new ModelSnapshot
            {
                Name = _spec.Model,
                LatestVersion = 0,
                Aliases = new Dictionary<string, int>(),
            };
        var changes = new ServedChanges(grains, _run!, model, time.GetUtcNow());
        var state = stored ?? await changes.BeginAsync($"{position}", cancellationToken);
        var (next, change) = await changes.CompareAsync(state, cancellationToken);

        var pause = await FindPauseAsync(model, next, cancellationToken);
        if (pause is null && change is not null)
        {
            var plan = await PlanAsync(change.Version, cancellationToken);
            if (plan.Spec is not null)
            {
                await ContinueAsync(
                    next with
                    {
                        OwnAfter = model.LatestVersion,
                    },
                    plan,
                    position,
                    change.Since,
                    cancellationToken
                );
                return null;
            }
            pause = plan.Obstacle;
        }

        // A paused run keeps its earlier view, so that it resumes with its own weights if the change is undone.
        next = (pause is null ? next : state) with { PausedReason = pause };
        if (next != stored)
            await Grain.SaveOnlineAsync(
                assignment.Attempt,
                next,
                continued: null,
                cancellationToken
            );
        return pause is null ? next : null;
    }

    /// <summary>Describes a rollback or a canary that the run would undo if it moved its alias; null if there is none.</summary>
    private async Task<string?> FindPauseAsync(
        ModelSnapshot model,
        OnlineState state,
        CancellationToken cancellationToken
    )
    {
        if (!state.MovesChampion && _spec.PromotionRules.Count == 0)
            return null;

        if (new ServingGate(model).FindSuspension(_spec.PromotionAlias) is { } suspension)
            return $"The run waits, because {suspension}. The topic keeps the events meanwhile.";

        var serving = await grains
            .GetGrain<IModelServingGrain>(_spec.Model)
            .GetAsync(cancellationToken);
        if (serving.Policy.Traffic?.Canary?.Alias != _spec.PromotionAlias)
            return null;

        var routing = await grains
            .GetGrain<IModelTrafficGrain>(_spec.Model)
            .GetRoutingAsync(cancellationToken);
        return
            routing?.Canary
                is { Phase: not (CanaryPhase.Promoted or CanaryPhase.RolledBack) } canary
            ? $"The run waits for the canary of {_spec.Model}@{canary.Candidate}, and then continues from the version that wins. The topic keeps the events meanwhile."
            : null;
    }

    private async Task<ContinuationPlan> PlanAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (
            _planned is { } known
            && known.Version == version
            && time.GetElapsedTime(known.At) < ReplanInterval
        )
            return known.Plan;

        var plan = await continuations.PlanAsync(assignment.Run, _spec, version, cancellationToken);
        _planned = (version, time.GetTimestamp(), plan);
        return plan;
    }

    private async Task ContinueAsync(
        OnlineState state,
        ContinuationPlan plan,
        TopicPosition position,
        DateTimeOffset? since,
        CancellationToken cancellationToken
    )
    {
        var current = since is null
            ? position
            : await log.ResolveAsync(
                _spec.Topic!,
                $"{since.Value.UtcDateTime:O}",
                cancellationToken
            );
        var start = new TopicPosition([.. position.Next.Zip(current.Next, Math.Max)]);
        var added = plan.NewColumns.Union(state.NewColumns.Intersect(plan.Columns)).ToList();
        var continued = state with
        {
            FirstAttempt = assignment.Attempt + 1,
            Position = $"{start}",
            NewColumns = added,
            NullableColumns = added.Intersect(plan.NullableColumns).ToList(),
            PausedReason = null,
            EventProblem = null,
            OutdatedEvents = start.Next.Sum() - position.Next.Sum(),
            IncompleteEvents = 0,
        };
        var consumed = (assignment.ResumeFrom?.Step ?? _spec.EventsBefore ?? 0) + _delivered;
        await Grain.SaveOnlineAsync(
            assignment.Attempt,
            continued,
            plan.Spec! with
            {
                EventsBefore = consumed,
            },
            cancellationToken
        );
        IsSuperseded = true;
    }
}
