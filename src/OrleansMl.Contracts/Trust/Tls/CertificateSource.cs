using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>
/// Loads a certificate and its private key from files, and reloads them when the files change. The files are checked for changes
/// before each TLS handshake, at most once a second. Changes are detected by comparing file contents. Unlike file watchers and
/// timestamps, this also works for secrets that are mounted through symbolic links. If a file cannot be read, the last valid
/// certificate stays in use. The class is thread-safe.
/// </summary>
public sealed class CertificateSource
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly string _certificate;
    private readonly string? _key;
    private readonly string? _password;
    private readonly TimeProvider _time;
    private readonly Action<string> _onProblem;
    private readonly Lock _gate = new();
    private SslStreamCertificateContext _current;
    private byte[] _digest;
    private long _checked;

    /// <summary>Loads the certificate from its files.</summary>
    /// <param name="certificate">The certificate file, in PEM or PFX format. A PEM file must list the certificate first, followed by any intermediate certificates.</param>
    /// <param name="key">The private key's PEM file; null if the key is in <paramref name="certificate"/>.</param>
    /// <param name="password">The password of a PFX file or an encrypted PEM key; null if there is no password.</param>
    /// <param name="time">The clock.</param>
    /// <param name="onProblem">A callback that is invoked when a changed certificate file is unusable, and also after every successful reload.</param>
    /// <exception cref="InvalidInputException">The certificate or key file cannot be read. The message names the file and the expected content.</exception>
    public CertificateSource(
        string certificate,
        string? key,
        string? password,
        TimeProvider time,
        Action<string> onProblem
    )
    {
        ArgumentException.ThrowIfNullOrEmpty(certificate);
        ArgumentNullException.ThrowIfNull(time);
        ArgumentNullException.ThrowIfNull(onProblem);
        _certificate = certificate;
        _key = key;
        _password = password;
        _time = time;
        _onProblem = onProblem;
        try
        {
            _digest = Digest();
            _current = Load();
        }
        catch (Exception error) when (IsReadError(error))
        {
            throw new InvalidInputException(
                $"The certificate '{certificate}'{(key is null ? "" : $" with the key '{key}'")} can't be used. Expected a PEM or PFX certificate with a private key. Details: {error.Message}",
                error
            );
        }
        _checked = time.GetTimestamp();
    }

    /// <summary>The certificate currently stored in the files.</summary>
    public SslStreamCertificateContext Current
    {
        get
        {
            lock (_gate)
            {
                if (_time.GetElapsedTime(_checked) >= Period)
                    Refresh();
                return _current;
            }
        }
    }

    private void Refresh()
    {
        _checked = _time.GetTimestamp();
        try
        {
            var digest = Digest();
            if (digest.AsSpan().SequenceEqual(_digest))
                return;
            // The certificate and key are separate files. They mismatch until both are replaced, so the next check retries.
            _current = Load();
            _digest = digest;
            var certificate = _current.TargetCertificate;
            _onProblem(
                $"The certificate '{_certificate}' was reloaded: {certificate.Subject}, valid until {certificate.NotAfter.ToUniversalTime():u}."
            );
        }
        catch (Exception error) when (IsReadError(error))
        {
            _onProblem(
                $"The changed certificate '{_certificate}' can't be used, so the previous certificate stays in use: {error.Message}"
            );
        }
    }

    private byte[] Digest()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(File.ReadAllBytes(_certificate));
        if (_key is not null)
            hash.AppendData(File.ReadAllBytes(_key));
        return hash.GetHashAndReset();
    }

    private SslStreamCertificateContext Load()
    {
        var all = new X509Certificate2Collection();
        X509Certificate2 leaf;
        var bytes = File.ReadAllBytes(_certificate);
        if (X509Certificate2.GetCertContentType(bytes) == X509ContentType.Pfx)
        {
            all = X509CertificateLoader.LoadPkcs12Collection(bytes, _password);
            leaf = all.FirstOrDefault(one => one.HasPrivateKey)
                ?? throw new CryptographicException("the PFX file contains no private key.");
            all.Remove(leaf);
        }
        else
        {
            var pem = File.ReadAllText(_certificate);
            var keyPem = _key is null ? pem : File.ReadAllText(_key);
            leaf = _password is null
                ? X509Certificate2.CreateFromPem(pem, keyPem)
                : X509Certificate2.CreateFromEncryptedPem(pem, keyPem, _password);
            all.ImportFromPem(pem);
            all.RemoveAt(0);
            if (OperatingSystem.IsWindows())
            {
                // Schannel cannot use the ephemeral key of a certificate that was read from PEM.
                using var ephemeral = leaf;
                leaf = X509CertificateLoader.LoadPkcs12(
                    ephemeral.Export(X509ContentType.Pkcs12),
                    null
                );
            }
        }
        return SslStreamCertificateContext.Create(leaf, all, offline: true);
    }

    private static bool IsReadError(Exception error) =>
        error
            is IOException
                or UnauthorizedAccessException
                or CryptographicException
                or ArgumentException;
}
