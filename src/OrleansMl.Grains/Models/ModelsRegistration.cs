using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Grains.Models;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Models;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Models;

internal static class ModelsRegistration
{
    /// <summary>Adds the registry of models, and their deletion.</summary>
    public static void AddModels(this IServiceCollection services)
    {
        services.AddCheckedOptions<ModelOptions>(ModelOptions.Section);
        services.AddSingleton<TrashedModels>();
        services.AddSingleton<ModelCleanup>();
        services.AddSingleton<ModelBelongings>();
        services.AddSingleton<DeletionRule, ModelRule>();
        services.AddSingleton<UsageSource, PipelineUsages>();
    }
}
