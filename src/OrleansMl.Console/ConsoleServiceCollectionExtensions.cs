using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication.OpenIdConnect;
using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using OrleansMl.Console.Datasets;
using OrleansMl.Console.Federated;
using OrleansMl.Console.Flows;
using OrleansMl.Console.Home;
using OrleansMl.Console.Home.Attention;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Models;
using OrleansMl.Console.Models.Forecasts;
using OrleansMl.Console.Notebooks;
using OrleansMl.Console.Operations;
using OrleansMl.Console.Security;
using OrleansMl.Console.Training;
using OrleansMl.Console.Work;
using OrleansMl.Core.Documents;
using OrleansMl.Services.Datasets;
using OrleansMl.Services.Datasets.Browsing;
using OrleansMl.Services.Features;

namespace OrleansMl.Console;

public static class ConsoleServiceCollectionExtensions
{
    /// <summary>
    /// Adds what <see cref="ConsoleEndpoints.MapConsolePages"/> needs beside the gateway's services and Core's ports
    /// <c>IClusterKeys</c>, <c>IModelResidency</c> and <c>IDeviceRegistry</c>.
    /// </summary>
    public static IServiceCollection AddOrleansMlConsole(
        this IServiceCollection services,
        Action<ConsoleOptions>? configure = null
    )
    {
        var options = services.AddOptions<ConsoleOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<ConsoleOptions>>(
                new OptionsCheck<ConsoleOptions>($"{ConsoleOptions.Section}:")
            )
        );
        AddTrust(services);
        AddSignIn(services);
        AddDatasets(services);
        services.AddSingleton<ConsoleAssets>();
        services.AddSingleton<SiteMap>();
        services.AddSingleton<ActionForms.ApiCalls>();
        services.AddSingleton<LiveViewSlots>();
        services.AddSingleton<LiveClock>();
        AddOverview(services);
        services.AddSingleton<RunReader>();
        services.AddSingleton<ModelReader>();
        services.AddSingleton<SeriesPlotReader>();
        services.AddSingleton<ModelListReader>();
        services.AddSingleton<Models.Playground.FormPredictions>();
        services.AddSingleton<ActivityReader>();
        services.AddSingleton<FederatedReader>();
        services.AddSingleton<WorkReader>();
        services.AddSingleton<NotebookReader>();
        services.AddSingleton<FlowReader>();
        services.AddSingleton<Topics.TopicReader>();
        services.AddSingleton<Schedules.ScheduleReader>();
        services.AddSingleton<Projects.QuotaReader>();
        services.AddSingleton<Problems.ClusterProblems>();
        services.AddRazorComponents().AddInteractiveServerComponents();
        DeferKeyRing(services);
        services
            .AddOptions<CircuitOptions>()
            .Configure<IOptions<ConsoleOptions>>(
                (circuits, console) =>
                    circuits.DisconnectedCircuitMaxRetained = console.Value.MaxLiveViews
            );
        return services;
    }

    // Data protection would parse its keys at startup. Without its hosted service, it does so for the first page that needs them.
    private static void DeferKeyRing(IServiceCollection services)
    {
        var loader = services.FirstOrDefault(service =>
            service.ServiceType == typeof(IHostedService)
            && service.ImplementationType?.Assembly == typeof(IKeyManager).Assembly
        );
        if (loader is not null)
            services.Remove(loader);
    }

    private static void AddDatasets(IServiceCollection services)
    {
        services.AddSingleton<DatasetRows>();
        services.AddSingleton<Services.Comparisons.ConfusionRows>();
        services.AddSingleton<DatasetProfiler>();
        services.AddSingleton<DatasetReader>();
    }

    private static void AddOverview(IServiceCollection services)
    {
        services.AddSingleton<OverviewReader>();
        services.AddSingleton<WorkloadReader>();
        services.AddSingleton<AttentionReader>();
        services.AddSingleton<FailureChecks>();
        services.AddSingleton<ResourceChecks>();
        services.AddSingleton<FeatureFreshness>();
    }

    private static void AddSignIn(IServiceCollection services)
    {
        services.AddSingleton<IValidateOptions<ConsoleOptions>, SignInOptionsCheck>();
        services.AddSingleton<ConsoleSessions>();
        services.AddSingleton<SessionLog>();
        services.AddSingleton<IdentityProvider>();
        services.ConfigureOptions<IdentityProviderSetup>();
        services.ConfigureOptions<OpenIdConnectPostConfigureOptions>();
    }

    // Page state and cookies are protected with cluster-wide keys, so any silo accepts those issued by another.
    private static void AddTrust(IServiceCollection services)
    {
        services.AddSingleton<ClusterKeyRepository>();
        services.AddHostedService(provider => provider.GetRequiredService<ClusterKeyRepository>());
        services.AddDataProtection().SetApplicationName("OrleansMl");
        services
            .AddOptions<KeyManagementOptions>()
            .Configure<ClusterKeyRepository>(
                (keys, repository) =>
                {
                    keys.XmlRepository = repository;
                    keys.AutoGenerateKeys = false;
                }
            );
        services.Replace(ServiceDescriptor.Singleton<IKeyManager, ClusterKeyManager>());
        services.AddAntiforgery(antiforgery =>
        {
            antiforgery.Cookie.Name = "oml-console-form";
            antiforgery.Cookie.SameSite = SameSiteMode.Strict;
            antiforgery.Cookie.SecurePolicy = CookieSecurePolicy.SameAsRequest;
            // The pages' Content Security Policy controls framing.
            antiforgery.SuppressXFrameOptionsHeader = true;
        });
    }
}
