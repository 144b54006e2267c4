using System.Data.Common;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace OrleansMl.Client.Hosting;

/// <summary>Registers the client by connection name, as Aspire's client integrations do.</summary>
public static class OrleansMlClientHostBuilderExtensions
{
    /// <summary>
    /// Adds <see cref="IOrleansMlClient"/>, its sub-clients and its health check. The connection string is either comma-separated URLs,
    /// or properties of <see cref="OrleansMlClientOptions"/>, as in <c>Endpoints=URL,URL;ApiKey=KEY</c>. The host does not start if the
    /// connection string is missing or invalid.
    /// </summary>
    /// <param name="builder">The app's builder.</param>
    /// <param name="connectionName">A key of the configuration section <c>ConnectionStrings</c>.</param>
    /// <param name="configure">Changes the options after the connection string has been applied.</param>
    /// <exception cref="InvalidOperationException">The app already has a client for another connection.</exception>
    public static IHostApplicationBuilder AddOrleansMlClient(
        this IHostApplicationBuilder builder,
        string connectionName,
        Action<OrleansMlClientOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);

        // Merging two connections could send one cluster's key to the other.
        var key = typeof(OrleansMlClientOptions);
        if (
            !builder.Properties.TryAdd(key, connectionName)
            && !connectionName.Equals(builder.Properties[key])
        )
            throw new InvalidOperationException(
                $"The app already has a client for the connection '{builder.Properties[key]}'. Create an {nameof(OrleansMlClient)} for '{connectionName}' yourself."
            );

        builder.Services.AddOrleansMlClient(options =>
        {
            ClientOptionsBinder.Bind(
                ReadConnection(builder.Configuration, connectionName),
                options
            );
            configure?.Invoke(options);
        });
        return builder;
    }

    private static IConfiguration ReadConnection(IConfiguration configuration, string name)
    {
        const string Endpoints = nameof(OrleansMlClientOptions.Endpoints);
        var path = $"ConnectionStrings:{name}";
        var text = configuration[path] ?? "";
        var parts = new DbConnectionStringBuilder();
        try
        {
            parts.ConnectionString = text.StartsWith("http", StringComparison.OrdinalIgnoreCase)
                ? $"{Endpoints}={text}"
                : text;
        }
        catch (ArgumentException error)
        {
            throw ClientOptionsBinder.Invalid(
                $"{path}: expected a URL or {Endpoints}=URL;ApiKey=KEY. {error.Message}"
            );
        }

        if (!parts.ContainsKey(Endpoints))
            throw ClientOptionsBinder.Invalid(
                $"{path} is missing or has no {Endpoints}. Set it to the cluster's URL, or call WithReference in the Aspire app host."
            );

        var values = parts
            .Keys.Cast<string>()
            .ToDictionary(part => $"{path}:{part}", part => (string?)parts[part]);
        return new ConfigurationBuilder().AddInMemoryCollection(values).Build().GetSection(path);
    }
}
