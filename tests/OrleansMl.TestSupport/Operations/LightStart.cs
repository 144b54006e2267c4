using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.TypeSystem;

namespace OrleansMl.TestSupport.Operations;

/// <summary>Skips startup work that only benefits long-lived silos and clients, since tests start hundreds.</summary>
public static class LightStart
{
    private static TypeConverter? _types;

    /// <summary>Call it among the first things that configure a silo or a client.</summary>
    public static IServiceCollection StartLight(this IServiceCollection services) =>
        services
            // The default preallocates for a million grains, which slows every garbage collection and membership change.
            .Configure<GrainDirectoryOptions>(options => options.CacheSize = 1_000)
            // Silos of the whole product check at their start what they can serialize.
            .Configure<TypeManifestOptions>(options => options.EnableConfigurationAnalysis = false)
            // The names of all types are the same for all silos and clients of a process.
            .Replace(
                ServiceDescriptor.Singleton(provider =>
                    _types ??= ActivatorUtilities.CreateInstance<TypeConverter>(provider)
                )
            );
}
