using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Labeling;

/// <summary>Registers labelings.</summary>
public static class LabelingServiceCollectionExtensions
{
    /// <summary>Adds labelings and the tasks that analyze and apply them.</summary>
    /// <param name="work">Configures how the tasks run.</param>
    public static IServiceCollection AddOrleansMlLabeling(
        this IServiceCollection services,
        Action<WorkKindRules>? work = null
    )
    {
        Manual.ManualLabelingServices.AddTo(services);
        return services
            .AddSingleton<LabelingRowReader>()
            .AddSingleton<FunctionBinder>()
            .AddSingleton<Labelings>()
            .AddSingleton<LabelingCompiler>()
            .AddSingleton<VoteCache>()
            .AddSingleton<LabelingVotes>()
            .AddSingleton<HumanLabelReader>()
            .AddSingleton<LabelingAnalyzer>()
            .AddSingleton<LabeledDatasetWriter>()
            .AddWork<LabelWork>(LabelWork.Kind, work)
            .AddWork<LabelAnalysisWork>(LabelAnalysisWork.Kind, work);
    }
}
