using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

/// <summary>Registers flows and what their steps can do.</summary>
public static class FlowServiceCollectionExtensions
{
    /// <summary>Adds the kinds of steps that every cluster has.</summary>
    internal static IServiceCollection AddFlowSteps(this IServiceCollection services) =>
        services
            .AddSingleton<FlowSteps>()
            .AddSingleton<PromotionGatedModels>()
            .AddFlowStep<TrainStep>()
            .AddSingleton<ScoreStep>()
            .AddFlowStep<ScoreStep>()
            .AddFlowStep<NotifyStep>();

    /// <summary>Adds the work that runs flows.</summary>
    /// <param name="services">The silo's.</param>
    /// <param name="work">How such work is run.</param>
    public static IServiceCollection AddOrleansMlFlows(
        this IServiceCollection services,
        Action<WorkKindRules>? work = null
    ) =>
        services
            .AddWork<FlowWork>(FlowRunDocument.Kind, work)
            .AddWork<BackfillWork>(BackfillDocument.Kind, work);

    /// <summary>Adds a kind of step; each silo of the cluster needs it.</summary>
    public static IServiceCollection AddFlowStep<TStep>(this IServiceCollection services)
        where TStep : StepKind => services.AddSingleton<StepKind, TStep>();
}
