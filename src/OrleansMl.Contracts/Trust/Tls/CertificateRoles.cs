namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>The roles that a cluster certificate can grant. A role is stored as an organizational unit (OU) in the certificate's subject.</summary>
internal static class CertificateRoles
{
    /// <summary>The role of a silo, which may join the cluster and act on the cluster's behalf.</summary>
    public const string Silo = "silo";

    /// <summary>The role of an Orleans client, which may connect to a silo's client port and make the calls that the client's token permits.</summary>
    public const string Client = "client";
}
