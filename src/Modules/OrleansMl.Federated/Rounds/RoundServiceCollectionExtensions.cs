using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Comparisons.Files;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Devices;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Publishing;
using OrleansMl.Federated.Submission;
using OrleansMl.Federated.Updates;

namespace OrleansMl.Federated.Rounds;

/// <summary>Registers the services that process device updates.</summary>
internal static class RoundServiceCollectionExtensions
{
    /// <summary>
    /// Adds update intake and the background work of rounds. Requires the ledger, the device registry, the artifact
    /// store, local artifacts, the inference engine and, for jobs with a central dataset,
    /// <see cref="IModelFileEvaluator"/>.
    /// </summary>
    public static IServiceCollection AddFederatedRounds(this IServiceCollection services)
    {
        services.TryAddSingleton<FoldingService>();
        services.TryAddSingleton<UpdateBuffers>();
        services.TryAddSingleton<RoundForms>();
        services.TryAddSingleton<RoundFiles>();
        services.TryAddSingleton<RoundCounts>();
        services.TryAddSingleton<IStepCounts>(provider =>
            provider.GetRequiredService<RoundCounts>()
        );
        services.TryAddSingleton<DeviceNotes>();
        services.TryAddSingleton<UpdateValidation>();
        services.TryAddSingleton<IUpdateIntake, UpdateIntake>();
        services.TryAddSingleton<ISecureSteps, SecureSteps>();
        services.TryAddSingleton<StartModel>();
        services.TryAddSingleton<TrainingGraphs>();
        services.TryAddSingleton<DevicePublications>();
        services.TryAddSingleton<VersionPackager>();
        services.TryAddSingleton<StartCheck>();
        services.TryAddSingleton<IStartCheck>(provider =>
            provider.GetRequiredService<StartCheck>()
        );
        services.TryAddSingleton<ModelPreparation>();
        services.TryAddSingleton<RoundEvaluation>();
        services.TryAddSingleton<RoundModels>();
        services.TryAddSingleton<RoundMeasurement>();
        services.TryAddSingleton<ReferenceScores>();
        services.TryAddSingleton<ComparedWeights>();
        services.TryAddSingleton<OmittedWeights>();
        services.TryAddSingleton<StartPriors>();
        services.TryAddTransient<DeviceComparisons>();
        services.TryAddSingleton<ScoringPreparation>();
        services.TryAddSingleton<RoundFinalizer>();
        services.TryAddSingleton<IRoundWork, RoundWork>();
        return services;
    }
}
