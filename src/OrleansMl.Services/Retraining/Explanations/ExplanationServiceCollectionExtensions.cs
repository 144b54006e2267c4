using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Services.Retraining.Explanations;

internal static class ExplanationServiceCollectionExtensions
{
    /// <summary>Registers what explains stored predictions.</summary>
    public static IServiceCollection AddStoredExplanations(this IServiceCollection services) =>
        services.AddSingleton<PredictionFinder>().AddSingleton<StoredExplainer>();
}
