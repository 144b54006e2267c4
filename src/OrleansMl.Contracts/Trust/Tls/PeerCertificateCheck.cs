using System.Security.Cryptography.X509Certificates;

namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>
/// Validates the certificate of a TLS peer. The certificate must be issued by the configured authority, be currently valid, allow the
/// intended usage and have an accepted role. Host names and addresses are not checked, because they change as silos join and leave. Any
/// peer that has a silo certificate is therefore trusted as a silo.
/// </summary>
public sealed class PeerCertificateCheck
{
    private const string OrganizationalUnit = "2.5.4.11";
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly string _authorityFile;
    private readonly TimeProvider _time;

    /// <summary>
    /// Creates a validator from the certificate authority's PEM file. The file is reread for every validation. It may contain several
    /// certificates, such as the old and the new one during a rotation.
    /// </summary>
    /// <exception cref="InvalidInputException">The certificate authority's file contains no certificate.</exception>
    public PeerCertificateCheck(string authorityFile, TimeProvider time)
    {
        ArgumentException.ThrowIfNullOrEmpty(authorityFile);
        ArgumentNullException.ThrowIfNull(time);
        _authorityFile = authorityFile;
        _time = time;
        _ = ReadAuthority();
    }

    /// <summary>Returns the reason for rejecting a certificate, or null if the certificate is valid.</summary>
    /// <param name="certificate">The peer's certificate; null if the peer presented no certificate.</param>
    /// <param name="intermediates">The intermediate certificates that the peer sent.</param>
    /// <param name="asServer">Whether the peer is the server of the connection.</param>
    /// <param name="roles">The accepted roles. The certificate must have at least one of them. If the list is empty, any role is accepted.</param>
    public string? Refusal(
        X509Certificate2? certificate,
        X509Certificate2Collection? intermediates,
        bool asServer,
        IReadOnlyList<string> roles
    )
    {
        ArgumentNullException.ThrowIfNull(roles);
        if (certificate is null)
            return "the peer presented no certificate";
        X509Certificate2Collection authority;
        try
        {
            authority = ReadAuthority();
        }
        catch (InvalidInputException error)
        {
            return error.Message;
        }
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(authority);
        policy.RevocationMode = X509RevocationMode.NoCheck;
        policy.DisableCertificateDownloads = true;
        policy.VerificationTime = _time.GetUtcNow().UtcDateTime;
        policy.ApplicationPolicy.Add(new(asServer ? ServerUse : ClientUse));
        if (intermediates is not null)
            policy.ExtraStore.AddRange(intermediates);
        if (!chain.Build(certificate))
            return $"certificate {certificate.Subject} issued by {certificate.Issuer}, valid {certificate.NotBefore.ToUniversalTime():u} to {certificate.NotAfter.ToUniversalTime():u}: {string.Join("; ", chain.ChainStatus.Select(status => $"{status.Status} ({status.StatusInformation.Trim()})").Distinct())}";
        if (roles.Count == 0)
            return null;
        var units = Units(certificate);
        return units.Any(roles.Contains)
            ? null
            : $"certificate {certificate.Subject} has the role (OU) '{string.Join(", ", units)}', expected {string.Join(" or ", roles)}";
    }

    private X509Certificate2Collection ReadAuthority()
    {
        var authority = new X509Certificate2Collection();
        try
        {
            authority.ImportFromPemFile(_authorityFile);
        }
        catch (Exception error)
            when (error
                    is IOException
                        or UnauthorizedAccessException
                        or System.Security.Cryptography.CryptographicException
            )
        {
            throw new InvalidInputException(
                $"The certificate authority file '{_authorityFile}' can't be read: {error.Message}",
                error
            );
        }
        return authority.Count > 0
            ? authority
            : throw new InvalidInputException(
                $"The certificate authority file '{_authorityFile}' has no certificate: expected PEM format."
            );
    }

    private static List<string> Units(X509Certificate2 certificate) =>
        [
            .. certificate
                .SubjectName.EnumerateRelativeDistinguishedNames()
                .Where(name =>
                    !name.HasMultipleElements
                    && name.GetSingleElementType().Value == OrganizationalUnit
                )
                .Select(name => name.GetSingleElementValue())
                .OfType<string>(),
        ];
}
