using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Lifecycle;

namespace OrleansMl.Client.Hosting;

/// <summary>Registers the client for dependency injection.</summary>
public static class OrleansMlClientServiceCollectionExtensions
{
    /// <summary>The name and tag of the client's health check.</summary>
    public const string HealthCheckName = "orleansml";

    /// <summary>
    /// Registers <see cref="IOrleansMlClient"/> and the interfaces of its sub-clients as singletons. The method also adds a health check
    /// named <see cref="HealthCheckName"/>. Existing registrations, such as mocks, are kept. Options are validated when the host starts.
    /// </summary>
    /// <param name="services">The app's services.</param>
    /// <param name="configure">
    /// A delegate that sets the client's options. When the delegate runs, the options already hold the app's logger factory and
    /// <see cref="TimeProvider"/>.
    /// </param>
    public static IServiceCollection AddOrleansMlClient(
        this IServiceCollection services,
        Action<OrleansMlClientOptions> configure
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);

        // A further call only adds to the options.
        if (services.All(service => service.ImplementationType != typeof(ClientOptionsValidator)))
            AddClient(services);

        return services.Configure(configure);
    }

    /// <summary>Adds the client with options from a configuration section. An unknown key or an invalid value prevents the host from starting.</summary>
    /// <param name="services">The app's services.</param>
    /// <param name="section">The configuration section, whose keys are the properties of <see cref="OrleansMlClientOptions"/>.</param>
    public static IServiceCollection AddOrleansMlClient(
        this IServiceCollection services,
        IConfiguration section
    )
    {
        ArgumentNullException.ThrowIfNull(section);
        return services.AddOrleansMlClient(options => ClientOptionsBinder.Bind(section, options));
    }

    private static void AddClient(IServiceCollection services)
    {
        services.AddSingleton<IValidateOptions<OrleansMlClientOptions>, ClientOptionsValidator>();
        services
            .AddOptions<OrleansMlClientOptions>()
            .Configure<IServiceProvider>(UseAppServices)
            .ValidateOnStart();

        services.TryAddSingleton(provider => new OrleansMlClient(
            provider.GetRequiredService<IOptions<OrleansMlClientOptions>>().Value
        ));
        services.TryAddSingleton<IOrleansMlClient>(provider =>
            provider.GetRequiredService<OrleansMlClient>()
        );
        services.TryAddSingleton(provider =>
        {
            var ml = OrleansMlContext.OverHttp(
                provider.GetRequiredService<IOrleansMlClient>(),
                provider.GetService<ILoggerFactory>()
            );

            // Over HTTP, a program can train and backtest without starting its host.
            ml.Labels = RegisteredLabel.Of(provider);
            return ml;
        });
        AddPart(client => client.Datasets);
        AddPart(client => client.Features);
        AddPart(client => client.Labelings);
        AddPart(client => client.ManualLabels);
        AddPart(client => client.Runs);
        AddPart(client => client.Experiments);
        AddPart(client => client.Code);
        AddPart(client => client.Models);
        AddPart(client => client.Bundles);
        AddPart(client => client.Pipelines);
        AddPart(client => client.Topics);
        AddPart(client => client.Repository);
        AddPart(client => client.Keys);
        AddPart(client => client.Projects);
        AddPart(client => client.Tokens);
        AddPart(client => client.Storage);
        AddPart(client => client.Deletion);
        AddPart(client => client.Erasures);
        AddPart(client => client.Jobs);
        AddPart(client => client.Flows);
        AddPart(client => client.Schedules);
        AddPart(client => client.Reports);
        AddPart(client => client.Work);
        AddPart(client => client.Federated);
        AddPart(client => client.Inference);

        services
            .AddHealthChecks()
            .AddCheck<GatewayHealthCheck>(HealthCheckName, tags: [HealthCheckName]);

        void AddPart<T>(Func<IOrleansMlClient, T> part)
            where T : class =>
            services.TryAddSingleton(provider =>
                part(provider.GetRequiredService<IOrleansMlClient>())
            );
    }

    private static void UseAppServices(OrleansMlClientOptions options, IServiceProvider provider)
    {
        // Options that the app configured before this registration take precedence.
        var defaults = new OrleansMlClientOptions();
        if (options.LoggerFactory == defaults.LoggerFactory)
            options.LoggerFactory = provider.GetService<ILoggerFactory>() ?? defaults.LoggerFactory;
        if (options.TimeProvider == defaults.TimeProvider)
            options.TimeProvider = provider.GetService<TimeProvider>() ?? defaults.TimeProvider;
    }
}
