namespace OrleansMl.Gateway.Security;

/// <summary>
/// Mutual TLS on the Orleans ports. Each certificate must be valid and issued by the cluster's CA. The organizational unit (OU) in its
/// subject must be <c>silo</c>. On the client port, the OU may be <c>client</c>. Host names are not checked. Enable mutual TLS on all silos
/// or none. Changed certificate files are reloaded before the next handshake. Section <c>Security:ClusterTls</c>.
/// </summary>
public sealed class ClusterTlsOptions
{
    /// <summary>
    /// This silo's certificate file for mutual TLS between silos: PEM (the certificate followed by its intermediates) or PFX. By default,
    /// connections between silos are unencrypted.
    /// </summary>
    public string? Certificate { get; set; }

    /// <summary>The private key file, in PEM format. By default, the key is read from the <c>Certificate</c> file.</summary>
    public string? Key { get; set; }

    /// <summary>The password of the PFX file or PEM key. Default: none.</summary>
    public string? Password { get; set; }

    /// <summary>
    /// The cluster's CA certificate file, in PEM format. The file may hold several certificates while the CA certificate is being rotated.
    /// The file is required if <c>Certificate</c> is set.
    /// </summary>
    public string? Authority { get; set; }

    /// <summary>Whether mutual TLS is enabled.</summary>
    public bool IsConfigured() => !string.IsNullOrEmpty(Certificate);
}
