using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Erasure;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Erasure.Datasets;
using OrleansMl.Services.Erasure.Links;
using OrleansMl.Services.Erasure.Models;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Erasure;

/// <summary>Registers erasure.</summary>
internal static class ErasureServiceCollectionExtensions
{
    // The steps are transient, because they remember what their attempt has searched.
    public static IServiceCollection AddOrleansMlErasure(this IServiceCollection services) =>
        services
            .AddSingleton<Suppressions>()
            .AddSingleton<Erasures>()
            .AddSingleton<ImagePruning>()
            .AddSingleton<ImportSuppression>()
            .AddHostedService<ErasureCatchUp>()
            .AddTransient<IErasureStep, EventErasure>()
            .AddTransient<IErasureStep, EvaluationRecordErasure>()
            .AddTransient<IErasureStep, SourceClosing>()
            .AddTransient<IErasureStep, TableErasure>()
            .AddTransient<IErasureStep, DatasetErasure>()
            .AddTransient<ShardErasure>()
            .AddTransient<IErasureStep, PredictionErasure>()
            .AddTransient<RowTracer>()
            .AddTransient<KeyMapReader>()
            .AddTransient<DatasetRows>()
            .AddTransient<ScoredRows>()
            .AddTransient<IErasureStep, FeatureErasure>()
            .AddTransient<IErasureStep, StateErasure>()
            .AddTransient<IErasureStep, FileSearch>()
            .AddTransient<IErasureStep, ResultErasure>()
            .AddTransient<IErasureStep, AffectedModels>()
            .AddTransient<ModelReplacement>()
            .AddTransient<StorageCleanup>()
            .AddWork<ErasureWork>(ErasureWork.Kind, options =>
            {
                options.MaxAttempts = 5;
                options.WaitsForComputeSlots = true;
            });
}
