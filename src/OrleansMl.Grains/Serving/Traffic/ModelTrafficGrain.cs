using System.Text.Json;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Feedback;
using OrleansMl.Core.Monitoring.Quality;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Monitoring;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Security;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Grains.Serving.Traffic;

/// <summary>
/// Tracks a model's traffic experiment. Each call first checks the serving policy, and starts a new experiment if its
/// traffic section has changed. State is persisted before it is returned. Calls take turns, except while they store outcomes.
/// </summary>
[GrainType("model-traffic")]
[Reentrant]
internal sealed partial class ModelTrafficGrain(
    [PersistentState("model-traffic", GrainStorageNames.Default)]
        IPersistentState<ModelTrafficState> storage,
    IFeedbackStore feedback,
    QualityJoin join,
    OutcomeRows outcomeRows,
    OutcomeAccess outcomeAccess,
    QualityReader qualities,
    RoutePush push,
    RuleAudit audit,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelTrafficGrain> logger
) : Grain, IModelTrafficGrain, IPurgeableGrain
{
    private const int MaxDecisions = 200;
    private const int MaxSources = 256;

    // Bounds how late a canary step ends when no traffic report arrives.
    private static readonly TimeSpan EvaluationPeriod = TimeSpan.FromSeconds(5);

    private readonly DurableState<ModelTrafficState> _state = new(storage, context, logger);
    private readonly Turns _turns = new();
    private IReadOnlyList<OutcomeTally> _outcomes = [];
    private Dictionary<int, ArmQuality> _quality = [];

    private string Model => this.GetPrimaryKeyString();

    private ExperimentAnalysis Analysis => new(Model, _state.Current, _outcomes, _quality);

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await ReadOutcomesAsync(cancellationToken);
        this.RegisterGrainTimer(
            async token =>
            {
                using var turn = await EnterAsync();
                if (CanaryTransitions.IsActive(_state.Current.Canary))
                {
                    // Without requests nothing else keeps this grain active, and the step's deadline would pass unnoticed.
                    DelayDeactivation(2 * EvaluationPeriod);
                    await SyncPolicyAsync(token);
                    await EvaluateCanaryAsync(token);
                }
            },
            new GrainTimerCreationOptions(EvaluationPeriod, EvaluationPeriod)
        );
    }

    public async Task<TrafficRouting?> GetRoutingAsync(CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync();
        await SyncPolicyAsync(cancellationToken);
        var state = _state.Current;
        if (state.Policy is not { } policy)
            return null;

        return new TrafficRouting
        {
            Experiment = state.Experiment,
            Policy = policy,
            Canary = state.Canary,
            Outcomes = policy.Bandit is null ? [] : _outcomes,
        };
    }

    public async Task<TrafficSnapshot> GetAsync(CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync();
        await SyncPolicyAsync(cancellationToken);
        await ReadQualityAsync(cancellationToken);
        return Analysis.Snapshot() with
        {
            CanaryUncertainty = CanaryTransitions.IsActive(_state.Current.Canary)
                ? _uncertainty
                : null,
        };
    }

    public async Task PurgeAsync(int? version, CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync();
        await Task.WhenAll(_storing)
            .ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
        if (version is null && _state.Exists)
            await _state.ClearAsync();
    }

    public async Task ReportAsync(TrafficReport report, CancellationToken cancellationToken)
    {
        using var turn = await EnterAsync();
        await SyncPolicyAsync(cancellationToken);
        var state = _state.Current;
        if (
            report.Experiment != state.Experiment
            || state.Sources.Any(s => s.Source == report.Source && s.Sequence >= report.Sequence)
        )
            return;

        var isCurrentStep = report.Step == (state.Canary?.Step ?? 0);
        await _state.CommitAsync(
            state with
            {
                Arms = ArmStatisticsSums.Merge(state.Arms, report.Arms),
                StepArms = isCurrentStep
                    ? ArmStatisticsSums.Merge(state.StepArms, report.Arms)
                    : state.StepArms,
                Shadows = ArmStatisticsSums.Merge(state.Shadows, report.Shadows),
                Sources =
                [
                    .. state
                        .Sources.Where(source => source.Source != report.Source)
                        .TakeLast(MaxSources - 1),
                    new TrafficSource { Source = report.Source, Sequence = report.Sequence },
                ],
            }
        );
        await EvaluateCanaryAsync(cancellationToken);
    }

    private async Task<IDisposable> EnterAsync()
    {
        var turn = await _turns.EnterAsync();
        try
        {
            _state.ThrowIfBroken();
            return turn;
        }
        catch
        {
            turn.Dispose();
            throw;
        }
    }

    /// <summary>Reads the serving policy and starts a new experiment if its traffic section has changed.</summary>
    private async Task<ServingPolicySnapshot> SyncPolicyAsync(CancellationToken cancellationToken)
    {
        var serving = await GrainFactory
            .GetGrain<IModelServingGrain>(Model)
            .GetAsync(cancellationToken);
        var state = _state.Current;
        if (serving.Revision == state.Revision)
            return serving;

        var policy = QualityPolicies.TrafficOf(serving.Policy);
        if (AreEqual(policy, state.Policy))
        {
            await _state.CommitAsync(state with { Revision = serving.Revision });
            return serving;
        }

        var now = time.GetUtcNow();
        await ReadQualityAsync(cancellationToken);
        var experimentState = new ModelTrafficState
        {
            Revision = serving.Revision,
            Experiment = serving.Revision,
            Since = now,
            Policy = policy,
            Decisions = state.Decisions,
            Sources = state.Sources,
            Commands = state.Commands,
            Ended = Analysis.EndExperiment(now),
        };

        var reason = policy is null
            ? "the traffic section was removed"
            : "the traffic section was changed";
        if (policy?.Canary is { } canary)
        {
            var model = await FindModelAsync(cancellationToken);
            (experimentState, var canaryNote) = CanaryTransitions.Begin(
                experimentState,
                canary,
                model,
                now
            );
            reason = $"{reason}; {canaryNote}";
        }

        await _state.CommitAsync(
            WithDecision(experimentState, "experiment-began", reason, serving.ChangedBy)
        );
        await ReadOutcomesAsync(cancellationToken);
        return serving;
    }

    private async Task ReadOutcomesAsync(CancellationToken cancellationToken) =>
        _outcomes = await feedback.ReadAsync(Model, _state.Current.Experiment, cancellationToken);

    // Read on each use, because the silos that store predictions also join the ground truth that arrived before them.
    private async Task ReadQualityAsync(CancellationToken cancellationToken) =>
        _quality = _state.Current is { Policy: { } policy } state
            ? await qualities.ReadExperimentAsync(
                Model,
                state.Experiment,
                policy.Canary?.QualityMetric,
                cancellationToken
            )
            : new Dictionary<int, ArmQuality>();

    private async Task<ModelSnapshot> FindModelAsync(CancellationToken cancellationToken) =>
        await GrainFactory.GetGrain<IModelGrain>(Model).GetAsync(cancellationToken)
        ?? throw new NotFoundException($"Model '{Model}' was not found.");

    private ModelTrafficState WithDecision(
        ModelTrafficState state,
        string kind,
        string reason,
        string by
    ) =>
        state with
        {
            Decisions =
            [
                new TrafficDecision
                {
                    At = time.GetUtcNow(),
                    Experiment = state.Experiment,
                    Kind = kind,
                    Reason = reason,
                    By = by,
                    Candidate = state.Canary?.Candidate,
                },
                .. state.Decisions.Take(MaxDecisions - 1),
            ],
        };

    private static bool AreEqual(TrafficPolicy? a, TrafficPolicy? b) =>
        JsonSerializer.Serialize(a, ContractsJson.Options)
        == JsonSerializer.Serialize(b, ContractsJson.Options);
}
