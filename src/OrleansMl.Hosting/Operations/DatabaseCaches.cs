using OrleansMl.Core.Operations;
using OrleansMl.Services.Membership;

namespace OrleansMl.Hosting.Operations;

/// <summary>Finds each <see cref="IDatabaseCache"/> among the registered services, so that a new one needs no second registration.</summary>
internal sealed class DatabaseCaches(IServiceCollection registrations, IServiceProvider services)
{
    public IEnumerable<IDatabaseCache> All =>
        registrations
            .Where(service => typeof(IDatabaseCache).IsAssignableFrom(service.ImplementationType))
            .SelectMany(service => services.GetServices(service.ServiceType))
            .Append(services.GetService<Lazy<DeadSiloFencing>>()?.Value)
            .OfType<IDatabaseCache>();
}
