using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Modules;

/// <summary>The modules that a silo adds to the kernel. The list is made before the configuration is read, because modules add sections to it.</summary>
public sealed class SiloModules
{
    private readonly ModuleBuilder[] _modules;

    private SiloModules(ModuleBuilder[] modules) => _modules = modules;

    /// <summary>The kernel without any module.</summary>
    public static SiloModules Kernel { get; } = new([]);

    /// <summary>Adds the modules' grains and services to a silo.</summary>
    public void AddTo(IServiceCollection services, IReadOnlyList<string> roles)
    {
        foreach (var register in _modules.SelectMany(module => module.Registrations))
            register(services, roles);
    }

    /// <summary>Returns the kernel's configuration sections together with those of the modules.</summary>
    public IEnumerable<(string Section, Func<object> Create)> MergeSections(
        IEnumerable<(string Section, Func<object> Create)> kernel
    ) => Merge(kernel, section => section.Section, _modules.SelectMany(module => module.Sections));

    /// <summary>Returns these modules and another one.</summary>
    /// <typeparam name="TOwn">Any type of the module. The grains in its assembly count as OrleansMl's own.</typeparam>
    internal SiloModules Add<TOwn>(Action<ModuleBuilder> describe)
    {
        var module = new ModuleBuilder().Assembly<TOwn>();
        describe(module);
        return new([.. _modules, module]);
    }

    internal void AddHttpServices(IServiceCollection services)
    {
        foreach (var register in _modules.SelectMany(module => module.HttpRegistrations))
            register(services);
    }

    internal IEnumerable<Action<IEndpointRouteBuilder>> MergeRoutes(
        IEnumerable<Action<IEndpointRouteBuilder>> kernel
    ) => Merge(kernel, map => map, _modules.SelectMany(module => module.RouteGroups));

    internal void AddDeferredRoutes(DeferredRoutes routes)
    {
        foreach (var (isNeeded, map) in _modules.SelectMany(module => module.DeferredGroups))
            routes.Add(isNeeded, map);
    }

    private static IEnumerable<T> Merge<T, TKey>(
        IEnumerable<T> kernel,
        Func<T, TKey> keyOf,
        IEnumerable<(T Item, TKey? After)> added
    )
        where TKey : class
    {
        var following = added.ToLookup(each => each.After, each => each.Item);
        var items = kernel.ToList();
        if (following.Select(group => group.Key).OfType<TKey>().Except(items.Select(keyOf)).Any())
            throw new ArgumentException(
                "A module's 'after' must name routes or a section of the kernel.",
                nameof(added)
            );

        return items
            .SelectMany(item => following[keyOf(item)].Prepend(item))
            .Concat(following[null]);
    }
}
