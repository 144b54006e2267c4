using System.Reflection;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Core.Work;
using OrleansMl.Services.Deletion;
using OrleansMl.Services.Deletion.Planning;
using OrleansMl.Services.Effects;
using OrleansMl.Services.Erasure.Datasets;
using OrleansMl.Services.Erasure.Steps;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;

namespace OrleansMl.Gateway.Modules;

/// <summary>Collects what one module adds to a silo. docs/contributing/add-a-module.md explains each part.</summary>
internal sealed class ModuleBuilder
{
    public List<Action<IServiceCollection, IReadOnlyList<string>>> Registrations { get; } = [];

    public List<Action<IServiceCollection>> HttpRegistrations { get; } = [];

    public List<((string Section, Func<object> Create), string? After)> Sections { get; } = [];

    public List<(
        Action<IEndpointRouteBuilder>,
        Action<IEndpointRouteBuilder>? After
    )> RouteGroups { get; } = [];

    public List<(
        Func<HttpRequest, bool> IsNeeded,
        Action<IEndpointRouteBuilder> Map
    )> DeferredGroups { get; } = [];

    /// <summary>Adds the assembly of a type, if the module has a second one with grains or with types that travel between silos.</summary>
    public ModuleBuilder Assembly<T>() =>
        Services(services => OwnAssemblies.Add(services, typeof(T).Assembly));

    public ModuleBuilder Services(Action<IServiceCollection> register) =>
        Services((services, _) => register(services));

    /// <summary>Adds services that depend on the silo's roles.</summary>
    public ModuleBuilder Services(Action<IServiceCollection, IReadOnlyList<string>> register)
    {
        Registrations.Add(register);
        return this;
    }

    /// <summary>Adds services of ASP.NET Core itself. In an application, they go into a container of their own.</summary>
    public ModuleBuilder HttpServices(Action<IServiceCollection> register)
    {
        HttpRegistrations.Add(register);
        return this;
    }

    /// <summary>Adds a configuration section, which is checked at startup and gets its part of the options reference.</summary>
    /// <param name="after">The kernel's section that it follows in the reference; null for the end.</param>
    public ModuleBuilder Options<T>(string section, string? after = null)
        where T : class, new()
    {
        Sections.Add(((section, () => new T()), after));
        return Services(services => services.AddCheckedOptions<T>(section));
    }

    /// <param name="after">The kernel's routes that these follow in the API reference; null for the end.</param>
    public ModuleBuilder Routes(
        Action<IEndpointRouteBuilder> map,
        Action<IEndpointRouteBuilder>? after = null
    )
    {
        RouteGroups.Add((map, after));
        return this;
    }

    /// <summary>Adds routes that are mapped when a request first needs them, which shortens the startup.</summary>
    public ModuleBuilder DeferredRoutes(
        Func<HttpRequest, bool> isNeeded,
        Action<IEndpointRouteBuilder> map
    )
    {
        DeferredGroups.Add((isNeeded, map));
        return this;
    }

    /// <summary>Adds a task type.</summary>
    public ModuleBuilder Work<T>(
        string kind,
        Action<WorkKindRules, IReadOnlyList<string>>? configure = null
    )
        where T : class =>
        Services(
            (services, roles) => services.AddWork<T>(kind, rules => configure?.Invoke(rules, roles))
        );

    public ModuleBuilder DeletionRule<T>()
        where T : DeletionRule => Services(services => services.AddSingleton<DeletionRule, T>());

    public ModuleBuilder Usages<T>()
        where T : UsageSource => Services(services => services.AddSingleton<UsageSource, T>());

    public ModuleBuilder ModelAttachment<T>()
        where T : ModelAttachment =>
        Services(services => services.AddSingleton<ModelAttachment, T>());

    public ModuleBuilder ModelEffects<T>()
        where T : ModelEffectSource =>
        Services(services => services.AddSingleton<ModelEffectSource, T>());

    public ModuleBuilder Erasure<T>()
        where T : class, IErasureStep =>
        Services(services => services.AddTransient<IErasureStep, T>());

    public ModuleBuilder RowErasure<T>()
        where T : class, IRowErasure =>
        Services(services => services.AddTransient<IRowErasure, T>());
}
