using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Flows;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Flows;

public static class FlowServiceCollectionExtensions
{
    /// <summary>Registers the built-in step kinds.</summary>
    internal static IServiceCollection AddFlowSteps(this IServiceCollection services) =>
        services
            .AddSingleton<FlowSteps>()
            .AddSingleton<StepDocuments>()
            .AddSingleton<PromotionGatedModels>()
            .AddFlowStep<TrainStep>()
            .AddSingleton<ScoreStep>()
            .AddFlowStep<ScoreStep>()
            .AddFlowStep<NotifyStep>();

    /// <summary>Registers the tasks that run flows.</summary>
    /// <param name="work">Configures the tasks.</param>
    public static IServiceCollection AddOrleansMlFlows(
        this IServiceCollection services,
        Action<WorkKindRules>? work = null
    ) =>
        services
            .AddWork<FlowWork>(FlowRunDocument.Kind, work)
            .AddWork<BackfillWork>(BackfillDocument.Kind, work);

    /// <summary>Registers a step kind. Every silo in the cluster must register it.</summary>
    public static IServiceCollection AddFlowStep<TStep>(this IServiceCollection services)
        where TStep : StepKind => services.AddSingleton<StepKind, TStep>();
}
