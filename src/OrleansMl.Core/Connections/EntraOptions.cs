namespace OrleansMl.Core.Connections;

/// <summary>A Microsoft Entra identity: the silo's own, or a connection's.</summary>
public sealed record EntraOptions
{
    /// <summary>
    /// How the identity gets its tokens. The secret of <c>ClientSecret</c> is a connection's <c>Secret</c>, or the silo's variable
    /// <c>AZURE_CLIENT_SECRET</c>. <c>Default</c> is only for the silo, and <c>Silo</c> lends the silo's identity to a connection. Default: no
    /// identity.
    /// </summary>
    public EntraCredential? Credential { get; set; }

    /// <summary>The directory's ID. <c>ClientSecret</c> requires it. Default: <c>AZURE_TENANT_ID</c>.</summary>
    public string? TenantId { get; set; }

    /// <summary>
    /// The client ID of the application or user-assigned identity. <c>ClientSecret</c> and connections require it. Default: the
    /// system-assigned identity for <c>ManagedIdentity</c>, otherwise <c>AZURE_CLIENT_ID</c>.
    /// </summary>
    public string? ClientId { get; set; }

    /// <summary>The https address that issues the tokens, for a national cloud. Default: <c>AZURE_AUTHORITY_HOST</c>, or Azure's public cloud.</summary>
    public Uri? AuthorityHost { get; set; }

    /// <summary>The scope of a database's tokens, for a national cloud. Default: the scope of that kind of database in Azure's public cloud.</summary>
    public string? DatabaseScope { get; set; }

    /// <summary>Returns the errors, each beginning with its key.</summary>
    public IEnumerable<string> FindProblems(bool isConnection)
    {
        if (FindCredentialProblem(isConnection) is { } problem)
            yield return problem;

        if (AuthorityHost is not (null or { IsAbsoluteUri: true, Scheme: "https" }))
            yield return $"{nameof(AuthorityHost)}: expected an https address.";
    }

    private string? FindCredentialProblem(bool isConnection) =>
        Credential switch
        {
            null
            or EntraCredential.Silo
                when this is not { TenantId: null, ClientId: null, AuthorityHost: null } =>
                $"{nameof(Credential)}: expected ManagedIdentity, WorkloadIdentity or ClientSecret, because {nameof(TenantId)}, {nameof(ClientId)} or {nameof(AuthorityHost)} is set, got {Credential?.ToString() ?? "none"}.",
            null when isConnection && DatabaseScope is not null =>
                $"{nameof(DatabaseScope)}: requires {nameof(Credential)}.",
            EntraCredential.Silo when !isConnection =>
                $"{nameof(Credential)}: Silo applies only to connections.",
            EntraCredential.Default when isConnection =>
                $"{nameof(Credential)}: Default would find the silo's own identity. Give the connection its own, or lend it the silo's with Silo.",
            EntraCredential.ClientSecret
                when this is not { TenantId: [_, ..], ClientId: [_, ..] } =>
                $"{nameof(Credential)}: ClientSecret requires {nameof(TenantId)} and {nameof(ClientId)}.",
            EntraCredential.ManagedIdentity
                when this is not { TenantId: null, AuthorityHost: null } =>
                $"{nameof(Credential)}: {nameof(TenantId)} and {nameof(AuthorityHost)} do not apply to ManagedIdentity.",
            EntraCredential.ManagedIdentity
            or EntraCredential.WorkloadIdentity
                when isConnection && string.IsNullOrWhiteSpace(ClientId) =>
                $"{nameof(ClientId)}: expected the ID of the connection's own identity, got none. To lend it the silo's, set {nameof(Credential)} to Silo.",
            _ => null,
        };
}
