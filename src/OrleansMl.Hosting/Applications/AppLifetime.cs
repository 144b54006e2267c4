using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Security;
using OrleansMl.Services.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Hosting.Applications;

/// <summary>
/// Runs OrleansMl's hosted services as one. The host would create them before the data folder is locked and the database is
/// migrated, and run them in the application's culture. It would also start them after the silo's startup tasks, which may wait for them.
/// </summary>
internal sealed partial class AppLifetime(
    IServiceProvider services,
    SiloConfiguration configuration,
    AppRoutes routes,
    ILogger<AppLifetime> logger
) : BackgroundService, IHostedLifecycleService, ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(10);

    private IHostedService[] _services = [];

    /// <summary>Takes over the hosted services that OrleansMl has added to a collection.</summary>
    public static void Adopt(IServiceCollection services, IReadOnlySet<ServiceDescriptor> existing)
    {
        var added = services.Where(service =>
            service.ServiceType == typeof(IHostedService) && !existing.Contains(service)
        );
        foreach (var service in added.ToList())
        {
            services.Remove(service);
            services.AddKeyedSingleton(typeof(IHostedService), typeof(AppLifetime), (provider, _) =>
                service.ImplementationInstance
                ?? service.ImplementationFactory?.Invoke(provider)
                ?? ActivatorUtilities.CreateInstance(provider, service.ImplementationType!)
            );
        }
        services.AddSingleton<AppLifetime>();
        services.AddHostedService(provider => provider.GetRequiredService<AppLifetime>());
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider =>
            provider.GetRequiredService<AppLifetime>()
        );
    }

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        using var culture = InvariantCultureScope.Enter();
        if (services.GetRequiredService<IOptions<HostOptions>>().Value.ServicesStartConcurrently)
            throw new InvalidOperationException(
                "HostOptions.ServicesStartConcurrently: expected false, because OrleansMl's services must start after the silo."
            );
        if (routes.Prefix is not null)
            AppAddresses.RequireAuthentication(
                AppAddresses.GetConfigured(services),
                configuration.Security
            );

        var data = services.GetRequiredService<DataDirectory>();
        configuration.Silo.AdvertisedAddress =
            $"{services.GetRequiredService<IOptions<EndpointOptions>>().Value.AdvertisedIPAddress}";
        NativeEnvironment.DisableOnnxRuntimeTelemetry();
        var devices = configuration.Silo.Slots.Concat(configuration.Silo.ServingDevices);
        if (devices.Any(device => device.StartsWith("cuda", StringComparison.Ordinal)))
            NativeEnvironment.OrderCudaDevices();
        LogStarting(configuration.Silo.Name, configuration.Storage.Database.Provider, data.Path);

        if (services.GetService<DatabaseMembership>() is { } membership)
            await membership.PrepareDatabaseAsync(cancellationToken);
        else
            await services.GetRequiredService<IDatabaseMigrator>().MigrateAsync(cancellationToken);
        await services.GetRequiredService<StoredAuthentication>().ApplyAsync(cancellationToken);

        _services = [.. services.GetKeyedServices<IHostedService>(typeof(AppLifetime))];
        await StartEachAsync<IHostedLifecycleService>(service =>
            service.StartingAsync(cancellationToken)
        );
    }

    /// <summary>Starts the services concurrently with the startup tasks, and outside the scheduler of the silo's lifecycle.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(AppLifetime), ServiceLifecycleStage.Active, token =>
            Task.Run(
                () => StartEachAsync<IHostedService>(service => service.StartAsync(token)),
                token
            )
        );

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        // Addresses that are set in code are known only now. Until here, the gateway has rejected each remote request.
        if (routes.Prefix is not null)
            AppAddresses.RequireAuthentication(
                AppAddresses.GetBound(services),
                configuration.Security
            );

        return StartEachAsync<IHostedLifecycleService>(service =>
            service.StartedAsync(cancellationToken)
        );
    }

    public Task StoppingAsync(CancellationToken cancellationToken) =>
        StopEachAsync<IHostedLifecycleService>(service => service.StoppingAsync(cancellationToken));

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        await StopEachAsync<IHostedService>(service => service.StopAsync(cancellationToken));
    }

    public Task StoppedAsync(CancellationToken cancellationToken) =>
        StopEachAsync<IHostedLifecycleService>(service => service.StoppedAsync(cancellationToken));

    /// <summary>Restarts each background service that fails. By default, a host would stop the whole application instead.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.WhenAll(
            _services
                .OfType<BackgroundService>()
                .Select(service => KeepRunningAsync(service, stoppingToken))
        );

    private async Task KeepRunningAsync(BackgroundService service, CancellationToken stop)
    {
        using var culture = InvariantCultureScope.Enter();
        while (service.ExecuteTask is { } running)
        {
            await running.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (running.Exception is not { } error || stop.IsCancellationRequested)
                return;

            LogRestarting(
                error.GetBaseException(),
                service.GetType().Name,
                RestartDelay.TotalSeconds
            );
            await Task.Delay(RestartDelay, TimeProvider.System, stop);
            await service.StartAsync(CancellationToken.None);
        }
    }

    private async Task StartEachAsync<TService>(Func<TService, Task> start)
    {
        using var culture = InvariantCultureScope.Enter();
        foreach (var service in _services.OfType<TService>())
            await start(service);
    }

    private async Task StopEachAsync<TService>(Func<TService, Task> stop)
        where TService : IHostedService
    {
        using var culture = InvariantCultureScope.Enter();
        foreach (var service in _services.OfType<TService>().Reverse())
        {
            try
            {
                await stop(service);
            }
            catch (Exception error)
            {
                LogStopFailed(error, service.GetType().Name);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "OrleansMl is starting as {Name} with a {Database} database and the data folder {Path}"
    )]
    private partial void LogStarting(string name, DatabaseProvider database, string path);

    [LoggerMessage(LogLevel.Error, "{Service} failed, and restarts in {Seconds} s")]
    private partial void LogRestarting(Exception error, string service, double seconds);

    [LoggerMessage(LogLevel.Error, "{Service} failed to stop")]
    private partial void LogStopFailed(Exception error, string service);
}
