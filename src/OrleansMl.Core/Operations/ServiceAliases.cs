using Microsoft.Extensions.DependencyInjection;

namespace OrleansMl.Core.Operations;

public static class ServiceAliases
{
    /// <summary>Registers an existing service under another type.</summary>
    public static IServiceCollection AddAlias<TName, TService>(this IServiceCollection services)
        where TName : class
        where TService : TName =>
        services.AddSingleton<TName>(provider => provider.GetRequiredService<TService>());
}
