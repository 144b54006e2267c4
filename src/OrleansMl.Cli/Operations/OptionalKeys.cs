using OrleansMl.Client;

namespace OrleansMl.Cli.Operations;

/// <summary>Detects a silo that stores API keys but does not require one, such as a restored backup without its configuration.</summary>
internal static class OptionalKeys
{
    public const string Warning =
        "warning: the database holds API keys, but this silo does not require a key: any program on this machine has administrator access. To require a key, set Security:ApiKeys and restart the silo.";

    /// <summary>Returns whether the silo lists a valid API key to a caller that sends no key. Changes <paramref name="options"/>.</summary>
    public static async Task<bool> AreStoredAsync(
        OrleansMlClientOptions options,
        CancellationToken cancellationToken
    )
    {
        options.ApiKey = null;
        options.MaxRetries = 0;
        using var client = new OrleansMlClient(options);
        try
        {
            var keys = await client.Keys.ListAsync(cancellationToken);
            var now = options.TimeProvider.GetUtcNow();
            return keys.Any(key =>
                key.RevokedAt is null && (key.ExpiresAt is null || key.ExpiresAt > now)
            );
        }
        catch (OrleansMlException)
        {
            // The silo requires a key, or is not a gateway.
            return false;
        }
    }
}
