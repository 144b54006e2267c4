using System.Net;

namespace OrleansMl.Gateway.Security;

/// <summary>Invariant 9: a process configured to listen beyond loopback without authentication does not start.</summary>
public static class GatewaySecurity
{
    /// <summary>Checks the listen addresses, for example <c>http://127.0.0.1:8080</c> or <c>http://+:8080</c>.</summary>
    /// <param name="urls">The addresses as scheme://host:port. An entry may hold several, separated by semicolons.</param>
    /// <param name="options">The configured keys.</param>
    /// <exception cref="InvalidOperationException">An address is not loopback and there are no keys, or an address can't be read.</exception>
    public static void RequireKeysBeyondLoopback(IEnumerable<string> urls, SecurityOptions options)
    {
        foreach (
            var url in urls.SelectMany(text =>
                text.Split(
                    ';',
                    StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
                )
            )
        )
        {
            if (!options.IsConfigured() && !IsLoopback(url))
                throw new InvalidOperationException(
                    $"'{url}' is not a loopback address, and no API keys are configured. Set {SecurityOptions.Section}:{nameof(options.ApiKeys)} to the SHA-256 digests of the keys to accept, or listen on 127.0.0.1."
                );
        }
    }

    public static bool IsLoopback(string url)
    {
        // Uri cannot parse the wildcard hosts '+' and '*'.
        var readable = url.Replace("://+", "://0.0.0.0", StringComparison.Ordinal)
            .Replace("://*", "://0.0.0.0", StringComparison.Ordinal);
        if (!Uri.TryCreate(readable, UriKind.Absolute, out var uri) || uri.Host.Length == 0)
            throw new InvalidOperationException(
                $"'{url}' is not a valid listen address: expected scheme://host:port, for example http://127.0.0.1:8080."
            );
        return string.Equals(uri.Host, "localhost", StringComparison.OrdinalIgnoreCase)
            || (
                IPAddress.TryParse(uri.Host.Trim('[', ']'), out var address)
                && IPAddress.IsLoopback(address)
            );
    }
}
