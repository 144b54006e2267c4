using OrleansMl.Hosting;
using OrleansMl.Hosting.Applications;
using OrleansMl.Hosting.Operations;
using OrleansMl.Services.Operations;

namespace Orleans.Hosting;

/// <summary>Adds OrleansMl to your own silo.</summary>
public static class OrleansMlSiloBuilderExtensions
{
    /// <summary>
    /// Adds OrleansMl's grains and services. They use the silo's clustering, and its reminder service if it has one. Call this once on
    /// every silo of the cluster. To train models, also reference the package <c>OrleansMl.Training</c> for your platform.
    /// </summary>
    /// <exception cref="InvalidOperationException">A setting is invalid, or OrleansMl has already been added.</exception>
    public static ISiloBuilder AddOrleansMl(
        this ISiloBuilder builder,
        Action<OrleansMlOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.Any(service => service.ServiceType == typeof(AppSettings)))
            throw new InvalidOperationException(
                "AddOrleansMl has already been called for this silo. Call it only once."
            );

        var options = new OrleansMlOptions();
        configure?.Invoke(options);

        using var culture = InvariantCultureScope.Enter();
        AppServices.Add(builder, AppSettings.Read(options, builder.Configuration));
        return builder;
    }

    /// <summary>
    /// Keeps the cluster's membership in OrleansMl's database, for an application that has no clustering provider. It requires
    /// <see cref="AddOrleansMl"/>. The silo's address, ports and cluster ID remain Orleans settings.
    /// </summary>
    public static ISiloBuilder UseOrleansMlClustering(this ISiloBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.UseDatabaseMembership();
        return builder;
    }
}
