using Azure.Core;
using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Connections;
using OrleansMl.Core.Connections;
using OrleansMl.Core.Operations;

namespace OrleansMl.Storage.Entra;

/// <summary>The Entra identities of the silo and of its connections. Azure's assemblies are loaded when the first is used. Thread-safe.</summary>
/// <param name="hostCredential">Returns the host's <see cref="TokenCredential"/>, which replaces the silo's configured one.</param>
internal sealed class EntraIdentities(
    EntraOptions silo,
    Func<object>? hostCredential,
    TimeProvider time,
    ILogger<EntraIdentities> logger
) : IDatabaseTokens
{
    public const string SecretVariable = "AZURE_CLIENT_SECRET";

    private const string PostgreSqlAndMySqlScope =
        "https://ossrdbms-aad.database.windows.net/.default";
    private const string SqlServerScope = "https://database.windows.net/.default";

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _connections = new(StringComparer.Ordinal);
    private EntraIdentity? _silo;

    /// <exception cref="AccessTokenException">The silo has no identity.</exception>
    public EntraIdentity OfSilo() => _silo ?? Integration.Azure.Use(CreateOfSilo);

    /// <summary>Returns a connection's identity, which keeps its tokens until its settings or its secret change.</summary>
    public EntraIdentity Of(ResolvedConnection connection) =>
        Integration.Azure.Use(() => Find(connection));

    /// <summary>Returns the silo's token for the cluster's PostgreSQL.</summary>
    public Task<string> GetClusterTokenAsync(CancellationToken cancellationToken) =>
        OfSilo().GetTokenAsync(silo.DatabaseScope ?? PostgreSqlAndMySqlScope, cancellationToken);

    public Task<string> GetAsync(ResolvedConnection connection, CancellationToken cancellationToken)
    {
        var scope =
            connection.Type is ConnectionType.SqlServer ? SqlServerScope : PostgreSqlAndMySqlScope;
        return Of(connection)
            .GetTokenAsync(connection.Options.Entra.DatabaseScope ?? scope, cancellationToken);
    }

    private EntraIdentity CreateOfSilo()
    {
        var credential = hostCredential is null
            ? EntraCredentials.Create(silo, Environment.GetEnvironmentVariable(SecretVariable))
            : (TokenCredential)hostCredential();
        lock (_lock)
            return _silo ??= new EntraIdentity(credential, time, logger);
    }

    private EntraIdentity Find(ResolvedConnection connection)
    {
        var options = connection.Options.Entra;
        var secret = connection.RevealSecret();
        if (options.Credential is EntraCredential.Silo)
            return OfSilo();

        lock (_lock)
        {
            if (
                _connections.TryGetValue(connection.Name, out var known)
                && (known.Options, known.Secret) == (options, secret)
            )
                return known.Identity;

            var identity = new EntraIdentity(
                EntraCredentials.Create(options, secret),
                time,
                logger
            );
            _connections[connection.Name] = new Entry(options, secret, identity);
            return identity;
        }
    }

    private sealed record Entry(EntraOptions Options, string? Secret, EntraIdentity Identity);
}
