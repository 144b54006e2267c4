using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Platform;

namespace OrleansMl.Sockets;

public static class EpollHosting
{
    /// <summary>
    /// Handles requests at the addresses that the settings take on the threads that watch their sockets; after Kestrel.
    /// What may block or take long there is to be moved to the thread pool, as the gateway's routes do. Other platforms keep Kestrel's own transport.
    /// </summary>
    public static IWebHostBuilder UseEpoll(this IWebHostBuilder web, EpollSettings settings) =>
        web.UseEpoll(_ => settings);

    /// <summary>Registers the epoll transport with settings built from the host's services.</summary>
    public static IWebHostBuilder UseEpoll(
        this IWebHostBuilder web,
        Func<IServiceProvider, EpollSettings> settings
    ) =>
        web.ConfigureServices(services =>
        {
            if (!HostPlatform.HasLinuxFacilities)
                return;
            services.TryAddSingleton(TimeProvider.System);
            services.AddSingleton(settings);
            services.AddSingleton<IConnectionListenerFactory, EpollTransport>();
        });
}
