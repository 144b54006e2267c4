using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization;

namespace OrleansMl.Services.Operations;

/// <summary>
/// The assemblies with OrleansMl's grains, as opposed to those of a hosting application. Our grains get a prefix in an application's silo,
/// are guarded during network faults, have their database errors translated, and are placed by our rules.
/// </summary>
internal sealed class OwnAssemblies(IEnumerable<OwnAssemblies.Entry> entries)
{
    private readonly Assembly[] _assemblies = [.. entries.Select(entry => entry.Assembly)];
    private readonly string[] _namespaces =
    [
        .. entries.Select(entry => $"{entry.Assembly.GetName().Name}."),
    ];

    /// <summary>Adds an assembly. Orleans must be told of it too, because an application does not compile against it.</summary>
    public static void Add(IServiceCollection services, Assembly assembly)
    {
        services.TryAddSingleton<OwnAssemblies>();
        services.AddSingleton(new Entry(assembly));
        services.AddSerializer(serializer => serializer.AddAssembly(assembly));
    }

    public bool Contains(Type? type) =>
        type is not null && Array.IndexOf(_assemblies, type.Assembly) >= 0;

    /// <summary>Checks a class of which only the full name is known, as in another silo's manifest.</summary>
    public bool ContainsName(string? className) =>
        className is not null
        && Array.Exists(_namespaces, prefix =>
            className.StartsWith(prefix, StringComparison.Ordinal)
        );

    public sealed record Entry(Assembly Assembly);
}
