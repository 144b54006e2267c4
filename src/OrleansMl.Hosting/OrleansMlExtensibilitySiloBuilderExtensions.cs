using OrleansMl.Contracts.Extensibility;
using OrleansMl.Services.Extensibility;

namespace Orleans.Hosting;

/// <summary>Adds a host's own task types and federated strategies. Call these methods before or after <c>AddOrleansMl</c>.</summary>
public static class OrleansMlExtensibilitySiloBuilderExtensions
{
    /// <summary>Adds a task type, which is also a flow step. Any silo accepts its tasks, but only the silos that add it run them.</summary>
    /// <typeparam name="TTask">A class that implements <see cref="IOrleansMlTask{TInput, TResult}"/>.</typeparam>
    /// <param name="silo">The silo's builder.</param>
    /// <param name="name">1 to 32 lower-case letters, digits, '_' and '-'. The silo does not start if the name is taken.</param>
    /// <param name="configure">Changes the scheduling settings.</param>
    /// <exception cref="ArgumentException">The name, the class or a setting is invalid.</exception>
    public static ISiloBuilder AddOrleansMlTask<TTask>(
        this ISiloBuilder silo,
        string name,
        Action<TaskTypeOptions>? configure = null
    )
        where TTask : class
    {
        ArgumentNullException.ThrowIfNull(silo);

        var options = new TaskTypeOptions();
        configure?.Invoke(options);
        silo.Services.AddCustomTask<TTask>(name, options);
        return silo;
    }

    /// <summary>Adds a strategy that jobs select with <c>strategy: { type: custom, name: NAME }</c>. Every silo must add it.</summary>
    /// <param name="silo">The silo's builder.</param>
    /// <param name="name">1 to 32 lower-case letters, digits, '_' and '-'.</param>
    /// <exception cref="ArgumentException">The name is invalid.</exception>
    public static ISiloBuilder AddOrleansMlStrategy<TStrategy>(this ISiloBuilder silo, string name)
        where TStrategy : class, IFederatedStrategy
    {
        ArgumentNullException.ThrowIfNull(silo);

        silo.Services.AddCustomStrategy<TStrategy>(name);
        return silo;
    }
}
