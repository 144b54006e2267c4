using System.Security.Cryptography;
using System.Text;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace OrleansMl.Aspire.Hosting;

/// <summary>Adds one resource per silo. Unlike Aspire's replicas, each keeps its name and data folder between runs.</summary>
/// <param name="prefix">The path under which a silo serves the API.</param>
/// <param name="variablePrefix">The beginning of the environment variables that configure a silo.</param>
internal abstract class SiloFactory(string prefix, string variablePrefix)
{
    public const string Endpoint = "http";
    protected const string Loopback = "127.0.0.1";

    public string Prefix => prefix;

    public abstract void AddSilo(IResourceBuilder<OrleansMlResource> cluster, string name);

    protected static string DataDirectoryOf(
        IResourceBuilder<OrleansMlResource> cluster,
        string silo
    ) =>
        Path.Combine(
            cluster.ApplicationBuilder.AppHostDirectory,
            "oml-data",
            cluster.Resource.Database?.Name ?? "",
            silo
        );

    protected void Join<T>(IResourceBuilder<OrleansMlResource> cluster, IResourceBuilder<T> silo)
        where T : IResourceWithEndpoints, IResourceWithEnvironment
    {
        cluster.Resource.Silos.Add(silo.Resource);

        // Aspire's proxy accepts connections for a stopped silo, which would keep clients from failing over.
        silo.WithHttpEndpoint(name: Endpoint, isProxied: false)
            .WithEndpoint(Endpoint, endpoint => endpoint.TargetHost = Loopback)
            .WithHttpHealthCheck($"{prefix}/health/ready")
            .WithUrlForEndpoint(Endpoint, _ =>
                new() { Url = $"{prefix}/console", DisplayText = "Console" }
            )
            .WithParentRelationship(cluster.Resource)
            .WithEnvironment($"{variablePrefix}Silo__Name", silo.Resource.Name)
            .WithEnvironment(async context =>
            {
                if (cluster.Resource.ApiKey is { } key)
                    context.EnvironmentVariables[$"{variablePrefix}Security__ApiKeys"] =
                        $"aspire:{await DigestAsync(key, context.CancellationToken)}";
            });
    }

    private static async Task<string> DigestAsync(
        ParameterResource key,
        CancellationToken cancellationToken
    )
    {
        var secret = await key.GetValueAsync(cancellationToken);
        if (
            string.IsNullOrEmpty(secret)
            || secret.Any(character => character is <= ' ' or > '~' or ';' or '"' or '\'')
        )
            throw new DistributedApplicationException(
                $"The parameter '{key.Name}' must be an API key of ASCII characters without spaces, quotes or semicolons."
            );

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));
    }
}
