namespace OrleansMl.Core.Connections;

/// <summary>Gets the access tokens with which connections that have an Entra identity sign in to their databases.</summary>
public interface IDatabaseTokens
{
    /// <summary>Returns a token that is valid long enough to open a session.</summary>
    /// <exception cref="AccessTokenException">No token was issued.</exception>
    Task<string> GetAsync(ResolvedConnection connection, CancellationToken cancellationToken);
}
