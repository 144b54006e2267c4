namespace OrleansMl.Gateway.Trust;

/// <summary>TLS of the HTTP port: version 1.2 or later, HTTP/1.1 and HTTP/2 on one port. Changed files are read again before the next handshake. Section <c>Security:Tls</c>.</summary>
public sealed class TlsOptions
{
    /// <summary>The certificate file: PEM followed by intermediates, or PFX. Default: none, for http.</summary>
    public string? Certificate { get; set; }

    /// <summary>File of the private key, PEM. Default: none, the key is in <see cref="Certificate"/>.</summary>
    public string? Key { get; set; }

    /// <summary>Password of the PFX or PEM key; prefer an environment variable to a file. Default: none.</summary>
    public string? Password { get; set; }

    /// <summary>
    /// CA certificate file, PEM. Every caller must present a certificate issued by it, in addition to its key. Default: no client
    /// certificate is requested.
    /// </summary>
    public string? ClientAuthority { get; set; }
}
