namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>The roles of a cluster certificate, stored as an organizational unit (OU) of its subject.</summary>
public static class CertificateRoles
{
    /// <summary>A silo, which may join the cluster and act on its behalf.</summary>
    public const string Silo = "silo";

    /// <summary>An app outside the silos: may connect to the port for clients, and call what its token allows.</summary>
    public const string Client = "client";
}
