using Azure.Core;
using Azure.Identity;
using OrleansMl.Core.Connections;

namespace OrleansMl.Storage.Entra;

internal static class EntraCredentials
{
    /// <summary>Creates a credential without contacting a server.</summary>
    /// <exception cref="AccessTokenException">The settings are malformed.</exception>
    public static TokenCredential Create(EntraOptions options, string? secret)
    {
        try
        {
            return options.Credential switch
            {
                EntraCredential.ManagedIdentity => new ManagedIdentityCredential(
                    options.ClientId is [_, ..] id
                        ? ManagedIdentityId.FromUserAssignedClientId(id)
                        : ManagedIdentityId.SystemAssigned
                ),
                EntraCredential.WorkloadIdentity => CreateWorkload(options),
                EntraCredential.ClientSecret => CreateServicePrincipal(options, secret),
                EntraCredential.Default => CreateDefault(options),
                _ => throw new AccessTokenException(
                    "The silo has no Entra identity. Set Storage:Entra:Credential."
                ),
            };
        }
        catch (ArgumentException error)
        {
            throw new AccessTokenException(
                $"The Entra identity is invalid: {error.Message}",
                error
            );
        }
    }

    /// <summary>Says why a credential failed. Entra's own explanation is often only in the inner exception.</summary>
    public static string Describe(Exception error) =>
        error.InnerException?.Message is { } cause
        && !error.Message.Contains(cause, StringComparison.Ordinal)
            ? $"{error.Message.TrimEnd()} {cause}"
            : error.Message;

    // Instance discovery asks the public cloud about a configured authority, and an isolated cloud cannot reach it.
    private static bool SkipsDiscovery(EntraOptions options) => options.AuthorityHost is not null;

    private static WorkloadIdentityCredential CreateWorkload(EntraOptions options)
    {
        var settings = new WorkloadIdentityCredentialOptions
        {
            DisableInstanceDiscovery = SkipsDiscovery(options),
        };
        settings.AuthorityHost = options.AuthorityHost ?? settings.AuthorityHost;
        settings.TenantId = options.TenantId ?? settings.TenantId;
        settings.ClientId = options.ClientId ?? settings.ClientId;
        return new WorkloadIdentityCredential(settings);
    }

    private static ClientSecretCredential CreateServicePrincipal(
        EntraOptions options,
        string? secret
    )
    {
        var settings = new ClientSecretCredentialOptions
        {
            DisableInstanceDiscovery = SkipsDiscovery(options),
        };
        settings.AuthorityHost = options.AuthorityHost ?? settings.AuthorityHost;
        return new ClientSecretCredential(options.TenantId, options.ClientId, secret, settings);
    }

    private static DefaultAzureCredential CreateDefault(EntraOptions options)
    {
        var settings = new DefaultAzureCredentialOptions
        {
            DisableInstanceDiscovery = SkipsDiscovery(options),
        };
        settings.AuthorityHost = options.AuthorityHost ?? settings.AuthorityHost;
        if (options.TenantId is { } tenant)
            settings.TenantId = tenant;
        if (options.ClientId is { } client)
        {
            settings.WorkloadIdentityClientId = client;
            settings.ManagedIdentityClientId = client;
        }
        return new DefaultAzureCredential(settings);
    }
}
