using System.Collections.Concurrent;
using Azure.Core;
using Microsoft.Extensions.Logging;

namespace OrleansMl.Storage.Entra;

/// <summary>A credential and its database tokens. Blob Storage's clients renew their tokens themselves.</summary>
internal sealed class EntraIdentity(TokenCredential credential, TimeProvider time, ILogger logger)
{
    private readonly ConcurrentDictionary<string, RenewedToken> _tokens = new(
        StringComparer.Ordinal
    );

    public TokenCredential Credential => credential;

    public Task<string> GetTokenAsync(string scope, CancellationToken cancellationToken) =>
        _tokens.GetOrAdd(scope, CreateToken).GetAsync(cancellationToken);

    private RenewedToken CreateToken(string scope) => new(credential, scope, time, logger);
}
