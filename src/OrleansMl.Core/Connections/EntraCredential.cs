namespace OrleansMl.Core.Connections;

/// <summary>How an identity gets its tokens from Microsoft Entra ID.</summary>
public enum EntraCredential
{
    /// <summary>An identity that Azure has assigned to the machine or container app.</summary>
    ManagedIdentity,

    /// <summary>A Kubernetes service account, whose token is in the file <c>AZURE_FEDERATED_TOKEN_FILE</c>.</summary>
    WorkloadIdentity,

    /// <summary>A service principal with a secret.</summary>
    ClientSecret,

    /// <summary>The chain of <c>DefaultAzureCredential</c>, which includes a developer's sign-in. Only for the silo.</summary>
    Default,

    /// <summary>The silo's own identity. Only for a connection.</summary>
    Silo,
}
