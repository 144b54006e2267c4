using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Extensibility;
using OrleansMl.Core.Documents;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Work;
using OrleansMl.Services.Work.Custom;

namespace OrleansMl.Services.Extensibility;

/// <summary>Registers a host's task types and strategies, and announces them to the other silos.</summary>
public static class ExtensionRegistration
{
    private const int MaxNameLength = 32;

    /// <exception cref="ArgumentException">The name, the class or an option is invalid.</exception>
    public static void AddCustomTask<TTask>(
        this IServiceCollection services,
        string name,
        TaskTypeOptions options
    )
        where TTask : class
    {
        RequireName(name);
        if (
            new OptionsCheck<TaskTypeOptions>("").Validate(name: null, options) is
            { Failed: true } check
        )
            throw new ArgumentException(
                $"Task type '{name}': {check.FailureMessage}",
                nameof(options)
            );

        var contracts = Array.FindAll(typeof(TTask).GetInterfaces(), type =>
            type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IOrleansMlTask<,>)
        );
        if (contracts is not [var contract])
            throw new ArgumentException(
                $"Task type '{name}': {typeof(TTask).Name} must implement IOrleansMlTask<TInput, TResult> exactly once.",
                nameof(name)
            );

        var kind = typeof(LocalWorkKind<,,>).MakeGenericType([
            typeof(TTask),
            .. contract.GetGenericArguments(),
        ]);
        services.TryAddTransient<TTask>();
        services.AddSingleton((WorkKind)Activator.CreateInstance(kind, name, options)!);
        Announce(
            services,
            SiloExtensions.TaskPrefix + name,
            JsonSerializer.Serialize(options, ContractsJson.Options)
        );
    }

    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static void AddCustomStrategy<TStrategy>(this IServiceCollection services, string name)
        where TStrategy : class, IFederatedStrategy
    {
        RequireName(name);

        services.TryAddSingleton<TStrategy>();
        services.AddSingleton(provider => new NamedStrategy(
            name,
            provider.GetRequiredService<TStrategy>()
        ));
        Announce(services, SiloExtensions.StrategyPrefix + name, "true");
    }

    // Generated task IDs begin with the type's name, where a dot would be taken for a project's prefix.
    private static void RequireName(string name)
    {
        if (!ResourceName.IsValid(name) || name.Length > MaxNameLength || name.Contains('.'))
            throw new ArgumentException(
                $"Expected a name of 1 to {MaxNameLength} lower-case letters, digits, '_' and '-' that begins with a letter or digit, got '{name}'.",
                nameof(name)
            );
    }

    private static void Announce(IServiceCollection services, string key, string value)
    {
        services.TryAddEnumerable(
            ServiceDescriptor.Transient<IConfigurationValidator, ExtensionValidator>()
        );

        // UseSiloMetadata is the only way to add an entry, but each call also registers Orleans' metadata services again.
        var scratch = new ScratchBuilder(
            new ServiceCollection(),
            new ConfigurationBuilder().Build()
        );
        scratch.UseSiloMetadata(new Dictionary<string, string> { [key] = value });
        services.Add(
            scratch.Services.Where(service =>
                service.ServiceType == typeof(IConfigureOptions<SiloMetadata>)
            )
        );
    }

    private sealed record ScratchBuilder(IServiceCollection Services, IConfiguration Configuration)
        : ISiloBuilder;
}
