using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work;

public static class WorkServiceCollectionExtensions
{
    /// <summary>Registers a task kind. Every silo in the cluster must register it.</summary>
    /// <typeparam name="TWork">An <see cref="IWork{TDocument, TResult}"/>, instantiated for each attempt.</typeparam>
    /// <param name="kind">The kind's name, which must be a valid resource name.</param>
    public static IServiceCollection AddWork<TWork>(
        this IServiceCollection services,
        string kind,
        Action<WorkKindRules>? configure = null
    )
        where TWork : class
    {
        var options = new WorkKindRules();
        configure?.Invoke(options);
        var work = typeof(TWork)
            .GetInterfaces()
            .Single(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IWork<,>));
        services.TryAddTransient<TWork>();
        return services.AddSingleton(
            (WorkKind)
                Activator.CreateInstance(
                    typeof(WorkKind<,,>).MakeGenericType([
                        typeof(TWork),
                        .. work.GetGenericArguments(),
                    ]),
                    kind,
                    options
                )!
        );
    }
}
