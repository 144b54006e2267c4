using OrleansMl.Contracts.Connections;

namespace OrleansMl.Core.Connections;

/// <summary>A connection with its secret. It is not a record, so that logging it prints only the name.</summary>
public sealed class ResolvedConnection(string name, ConnectionOptions options, string? secret)
{
    public string Name => name;

    public ConnectionType Type => options.Type!.Value;

    public ConnectionOptions Options => options;

    /// <summary>A method, so that no serializer picks up the secret.</summary>
    public string? RevealSecret() => secret;

    /// <summary>Masks the secret in a text for the log.</summary>
    public string Redact(string text) =>
        secret is null ? text : text.Replace(secret, "***", StringComparison.Ordinal);

    public override string ToString() => name;
}
