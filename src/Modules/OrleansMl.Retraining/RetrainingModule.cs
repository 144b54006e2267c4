using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Gateway.Modules;
using OrleansMl.Gateway.Serving;
using OrleansMl.Gateway.Serving.Explanations;
using OrleansMl.Retraining.Backtests;
using OrleansMl.Retraining.Control;
using OrleansMl.Retraining.Core.Explanations;
using OrleansMl.Retraining.Explanations;
using OrleansMl.Retraining.Lifecycle;
using OrleansMl.Retraining.Reporting;
using OrleansMl.Retraining.Routes;
using OrleansMl.Retraining.Rows;
using OrleansMl.Retraining.Rules;
using OrleansMl.Retraining.Steps;
using OrleansMl.Retraining.Stores;
using OrleansMl.Retraining.Triggers;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Retraining;

/// <summary>Registers continuous training.</summary>
public static class RetrainingModule
{
    /// <param name="addWorkerTasks">Adds the task type of backtests. It runs a worker process, which only the host can start.</param>
    public static SiloModules AddRetraining(
        this SiloModules modules,
        Action<IServiceCollection> addWorkerTasks
    ) =>
        modules.Add<ModelRetrainingGrain>(module =>
            module
                .Services(AddSteps)
                .Services(AddRows)
                .Services(AddReports)
                .Services(addWorkerTasks)
                .Routes(RetrainingEndpoints.Map, after: TrafficEndpoints.Map)
                .Routes(StoredPredictionEndpoints.Map, after: ShapEndpoints.Map)
                .ModelAttachment<ModelCycles>()
        );

    private static void AddSteps(IServiceCollection services) =>
        services
            .AddSingleton(provider => new Lazy<IDeletions>(provider.GetRequiredService<IDeletions>))
            .AddSingleton<RetrainingSwitch>()
            .AddSingleton<Cycles>()
            .AddSingleton<CycleTriggers>()
            .AddSingleton<ICycleSource, DueCycles>()
            .AddSingleton<TopicCycles>()
            .AddSingleton<CycleTrainings>()
            .AddFlowStep<CollectStep>()
            .AddFlowStep<ReviewStep>()
            .AddFlowStep<UpdateStep>()
            .AddFlowStep<LearnEventsStep>()
            .AddFlowStep<PruneStep>()
            .AddAlias<IOutcomeObserver, CycleTriggers>();

    private static void AddRows(IServiceCollection services) =>
        services
            .AddSingleton<OutcomeDatasets>()
            .AddSingleton<FirstRows>()
            .AddSingleton<TablePlanner>()
            .AddSingleton<TablePredictions>()
            .AddSingleton<ProvisionalRows>()
            .AddSingleton<LeakRemoval>()
            .AddSingleton<DeclaredRows>()
            .AddSingleton<RuleRegistrar>()
            .AddSingleton<RuleChallenges>()
            .AddSingleton<ColumnChanges>()
            .AddSingleton<OutcomeSorter>()
            .AddSingleton<HeldRows>()
            .AddSingleton<RowCorrections>()
            .AddSingleton<OutcomeChecks>()
            .AddSingleton<MatureOutcomes>()
            .AddSingleton<YoungOutcomes>()
            .AddSingleton<ErasedOutcomes>()
            .AddSingleton<FirstCalibration>()
            .AddSingleton<RowScoring>()
            .AddSingleton<RaceScoring>();

    private static void AddReports(IServiceCollection services) =>
        services
            .AddSingleton<RetrainingStatuses>()
            .AddSingleton<OutcomeScoring>()
            .AddSingleton<LoopEvents>()
            .AddSingleton<RetrainingReports>()
            .AddSingleton<PredictionFinder>()
            .AddSingleton<StoredExplainer>()
            .AddSingleton<IPredictionLookup, SqlPredictionLookup>()
            .AddSingleton<BacktestPlanner>()
            .AddSingleton<BacktestRows>()
            .AddSingleton<BacktestCleanup>();
}
