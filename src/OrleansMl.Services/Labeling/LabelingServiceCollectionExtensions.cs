using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Labeling;

/// <summary>Registers labelings.</summary>
public static class LabelingServiceCollectionExtensions
{
    /// <summary>Adds labelings and the tasks that analyze and apply them.</summary>
    /// <param name="roles">The silo's roles.</param>
    public static IServiceCollection AddOrleansMlLabeling(
        this IServiceCollection services,
        IReadOnlyList<string> roles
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
            .AddWork<LabelWork>(LabelWork.Kind, Configure)
            .AddWork<LabelAnalysisWork>(LabelAnalysisWork.Kind, Configure);

        void Configure(WorkKindRules rules) =>
            rules.Slots = _ => roles.Contains(SiloRoles.Train) ? 2 : 0;
    }
}
