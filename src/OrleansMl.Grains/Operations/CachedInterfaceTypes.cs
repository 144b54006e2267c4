using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Serialization.TypeSystem;

namespace OrleansMl.Grains.Operations;

/// <summary>Remembers the names of grain interfaces. Orleans otherwise reads them from attributes for every <c>GetGrain</c>, which costs as much as a call.</summary>
internal sealed class CachedInterfaceTypes(GrainInterfaceTypeResolver resolver)
    : IGrainInterfaceTypeProvider
{
    private readonly ConcurrentDictionary<Type, GrainInterfaceType> _known = new();

    /// <summary>Creates a resolver that returns the same names as Orleans' own.</summary>
    public static GrainInterfaceTypeResolver CreateResolver(IServiceProvider services)
    {
        var providers = services.GetServices<IGrainInterfaceTypeProvider>().ToList();
        var converter = services.GetRequiredService<TypeConverter>();
        var cache = new CachedInterfaceTypes(new GrainInterfaceTypeResolver(providers, converter));
        return new GrainInterfaceTypeResolver([cache, .. providers], converter);
    }

    public bool TryGetGrainInterfaceType(Type type, out GrainInterfaceType grainInterfaceType)
    {
        // The resolver appends type arguments to what a provider returns.
        if (type.IsGenericType)
        {
            grainInterfaceType = default;
            return false;
        }

        grainInterfaceType = _known.GetOrAdd(
            type,
            static (type, resolver) => resolver.GetGrainInterfaceType(type),
            resolver
        );
        return true;
    }
}
