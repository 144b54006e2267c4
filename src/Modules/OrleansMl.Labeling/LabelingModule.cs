using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Gateway.Features;
using OrleansMl.Gateway.Modules;
using OrleansMl.Labeling.Documents;
using OrleansMl.Labeling.Lifecycle;
using OrleansMl.Labeling.Manual;
using OrleansMl.Labeling.Manual.Ledger;
using OrleansMl.Labeling.Routes;
using OrleansMl.Labeling.Stores;
using OrleansMl.Labeling.Tasks;
using OrleansMl.Labeling.Votes;

namespace OrleansMl.Labeling;

/// <summary>Registers labeling functions and manual labels.</summary>
public static class LabelingModule
{
    public static SiloModules AddLabeling(this SiloModules modules) =>
        modules.Add<LabelingGrain>(module =>
            module
                .Services(AddFunctions)
                .Services(AddManualLabels)
                .Work<LabelWork>(LabelWork.Kind, RunWhereTrained)
                .Work<LabelAnalysisWork>(LabelAnalysisWork.Kind, RunWhereTrained)
                .Routes(LabelingEndpoints.Map, after: FeatureEndpoints.Map)
                .Routes(ManualLabelEndpoints.Map, after: FeatureEndpoints.Map)
                .DeletionRule<LabelingRule>()
                .Usages<LabelingUsages>()
                .RowErasure<LabelErasure>()
        );

    private static void AddFunctions(IServiceCollection services) =>
        services
            .AddSingleton<LabelingRowReader>()
            .AddSingleton<FunctionBinder>()
            .AddSingleton<Labelings>()
            .AddSingleton<LabelingCompiler>()
            .AddSingleton<VoteCache>()
            .AddSingleton<LabelingVotes>()
            .AddSingleton<HumanLabelReader>()
            .AddSingleton<LabelingAnalyzer>()
            .AddSingleton<LabeledDatasetWriter>();

    private static void AddManualLabels(IServiceCollection services) =>
        services
            .AddSingleton<ILabelLog, SqlLabelLog>()
            .AddSingleton<LabelLedgers>()
            .AddSingleton<LabelingWorkspaces>()
            .AddSingleton<PositionReader>()
            .AddSingleton<WorkspaceRows>()
            .AddSingleton<NextRows>()
            .AddSingleton<ReviewQueue>()
            .AddSingleton<LabelWriter>()
            .AddSingleton<LabelExport>()
            .AddSingleton<IManualLabeling, ManualLabeling>()
            .AddAlias<IManualLabels, LabelLedgers>();

    private static void RunWhereTrained(WorkKindRules rules, IReadOnlyList<string> roles) =>
        rules.Slots = _ => roles.Contains(SiloRoles.Train) ? 2 : 0;
}
