using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Flows;
using OrleansMl.Services.Retraining.Rules;

namespace OrleansMl.Services.Retraining;

internal static class RetrainingServiceCollectionExtensions
{
    /// <summary>Registers the steps of continuous training, and what turns it on.</summary>
    public static IServiceCollection AddRetraining(this IServiceCollection services) =>
        services
            .AddSingleton(provider => new Lazy<IDeletions>(provider.GetRequiredService<IDeletions>))
            .AddSingleton<Cycles>()
            .AddSingleton<TopicCycles>()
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
            .AddSingleton<RaceScoring>()
            .AddSingleton<CycleTrainings>()
            .AddSingleton<RetrainingSwitch>()
            .AddSingleton<RetrainingStatuses>()
            .AddFlowStep<CollectStep>()
            .AddFlowStep<ReviewStep>()
            .AddFlowStep<UpdateStep>()
            .AddFlowStep<LearnEventsStep>()
            .AddFlowStep<PruneStep>();
}
