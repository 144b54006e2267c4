namespace OrleansMl.Gateway.Security;

/// <summary>
/// TLS settings for the HTTP port. The port requires TLS 1.2 or later, and serves both HTTP/1.1 and HTTP/2. If the certificate files
/// change, they are reloaded before the next handshake. Section <c>Security:Tls</c>.
/// </summary>
public sealed class TlsOptions
{
    /// <summary>
    /// The certificate file for HTTPS: PEM (the certificate followed by its intermediates) or PFX. By default, there is no certificate and
    /// the silo serves plain HTTP.
    /// </summary>
    public string? Certificate { get; set; }

    /// <summary>The private key file, in PEM format. By default, the key is read from the <c>Certificate</c> file.</summary>
    public string? Key { get; set; }

    /// <summary>
    /// The password of the PFX file or PEM key. Prefer setting the password in an environment variable instead of the configuration file.
    /// Default: none.
    /// </summary>
    public string? Password { get; set; }

    /// <summary>
    /// A CA certificate file, in PEM format. If set, every caller must present a client certificate issued by this CA, in addition to an
    /// API key or token. Default: no client certificate is requested.
    /// </summary>
    public string? ClientAuthority { get; set; }
}
