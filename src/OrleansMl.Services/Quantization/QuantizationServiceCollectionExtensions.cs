using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Quantization;
using OrleansMl.Services.Work;

namespace OrleansMl.Services.Quantization;

internal static class QuantizationServiceCollectionExtensions
{
    /// <summary>Adds the task that quantizes a model version.</summary>
    public static void AddOrleansMlQuantization(
        this IServiceCollection services,
        IReadOnlyList<string> roles
    )
    {
        services.AddSingleton<QuantizationBench>();
        services.AddWork<QuantizeWork>(QuantizeDocument.Kind, options =>
            options.Slots = _ => roles.Contains(SiloRoles.Serve) ? 1 : 0
        );
    }
}
