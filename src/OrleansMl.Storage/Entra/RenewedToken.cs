using Azure.Core;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Connections;
using static System.FormattableString;

namespace OrleansMl.Storage.Entra;

/// <summary>
/// The access token for one scope. It is renewed in the background while it is still valid, so that a slow or failing token service
/// delays no session until the token has nearly expired. Concurrent callers share one request. Thread-safe.
/// </summary>
internal sealed partial class RenewedToken(
    TokenCredential credential,
    string scope,
    TimeProvider time,
    ILogger logger
)
{
    private static readonly TimeSpan RenewalMargin = TimeSpan.FromMinutes(5);

    // Covers the sign-in and the difference between the clocks.
    private static readonly TimeSpan ExpiryMargin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private AccessToken _token;
    private Task<AccessToken>? _renewal;

    /// <exception cref="AccessTokenException">There is no valid token, and none was issued.</exception>
    public async Task<string> GetAsync(CancellationToken cancellationToken)
    {
        Task<AccessToken> renewal;
        lock (_lock)
        {
            var now = time.GetUtcNow();
            var left = _token.ExpiresOn - now;
            if (left > RenewalMargin && !(_token.RefreshOn <= now))
                return _token.Token;

            if (_renewal is not { IsCompleted: false })
                _renewal = Task.Run(RenewAsync, CancellationToken.None);
            if (left > ExpiryMargin)
                return _token.Token;

            renewal = _renewal;
        }
        return (await renewal.WaitAsync(cancellationToken)).Token;
    }

    private async Task<AccessToken> RenewAsync()
    {
        using var deadline = new CancellationTokenSource(RequestTimeout, time);
        try
        {
            var token = await credential
                .GetTokenAsync(new TokenRequestContext([scope]), deadline.Token)
                .AsTask()
                .WaitAsync(deadline.Token);
            lock (_lock)
            {
                _token = token;
                return token;
            }
        }
        // A host's credential can throw anything.
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            var reason = deadline.IsCancellationRequested
                ? Invariant($"no response within {RequestTimeout.TotalSeconds:0} s.")
                : EntraCredentials.Describe(error);
            LogNotRenewed(scope, reason);
            throw new AccessTokenException(
                $"Microsoft Entra ID issued no token for {scope}: {reason}",
                error
            );
        }
    }

    [LoggerMessage(LogLevel.Warning, "The access token for {Scope} was not renewed: {Reason}")]
    private partial void LogNotRenewed(string scope, string reason);
}
