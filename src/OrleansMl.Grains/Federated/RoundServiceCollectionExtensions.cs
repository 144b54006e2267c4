using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Evaluations;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Submission;
using OrleansMl.Services.Federated.Updates;
using OrleansMl.Services.Publishing;

namespace OrleansMl.Grains.Federated;

/// <summary>Registers the services that process device updates.</summary>
internal static class RoundServiceCollectionExtensions
{
    /// <summary>
    /// Adds update intake and the background work of rounds. Requires the ledger, the device registry, the artifact
    /// store, local artifacts, the inference engine and, for jobs with a central dataset,
    /// <see cref="IRoundEvaluator"/>.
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
