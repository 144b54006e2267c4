namespace OrleansMl.Core.Connections;

/// <summary>An identity got no access token. As an <see cref="IOException"/>, it makes the cluster's database retry as in an outage.</summary>
public sealed class AccessTokenException(string message, Exception? inner = null)
    : IOException(message, inner);
