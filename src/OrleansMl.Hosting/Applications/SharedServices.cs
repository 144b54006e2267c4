using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;

namespace OrleansMl.Hosting.Applications;

/// <summary>Lets the <see cref="IsolatedWebApp"/> resolve the services of OrleansMl and Orleans from the application's container.</summary>
internal static class SharedServices
{
    private static readonly Type[] OptionsSetups =
    [
        typeof(IConfigureOptions<>),
        typeof(IValidateOptions<>),
    ];

    public static void Add(
        IServiceCollection inner,
        IServiceCollection registrations,
        IServiceProvider host
    )
    {
        inner.AddSingleton(host.GetRequiredService<ILoggerFactory>());
        inner.AddSingleton(host.GetRequiredService<IMeterFactory>());
        inner.AddSingleton(host.GetRequiredService<TimeProvider>());

        var shared = registrations.Where(service =>
            !service.IsKeyedService
            && service.Lifetime != ServiceLifetime.Scoped
            && !service.ServiceType.IsGenericTypeDefinition
            && IsShared(service.ServiceType)
        );
        foreach (var service in shared.DistinctBy(service => service.ServiceType))
        {
            var type = service.ServiceType;
            if (type.IsGenericType && OptionsSetups.Contains(type.GetGenericTypeDefinition()))
            {
                Forward(
                    typeof(IOptions<>).MakeGenericType(type.GenericTypeArguments),
                    ServiceLifetime.Singleton
                );
                continue;
            }

            Forward(type, service.Lifetime);
            Forward(typeof(IEnumerable<>).MakeGenericType(type), service.Lifetime);
        }

        void Forward(Type type, ServiceLifetime lifetime) =>
            inner.Add(new ServiceDescriptor(type, _ => host.GetRequiredService(type), lifetime));
    }

    private static bool IsShared(Type type) =>
        type.Namespace?.Split('.')[0] is "Orleans" or "OrleansMl"
        || type.GenericTypeArguments.Any(IsShared);
}
