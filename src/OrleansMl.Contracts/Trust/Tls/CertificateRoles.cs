namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>The roles of a cluster certificate, stored as an organizational unit (OU) of its subject.</summary>
public static class CertificateRoles
{
    /// <summary>A silo, which may join the cluster and act on its behalf.</summary>
    public const string Silo = "silo";

    /// <summary>An Orleans client, which may connect to a silo's client port and make the calls that its token permits.</summary>
    public const string Client = "client";
}
