using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Operations;

/// <summary>Lists resources without activating their grains. Use <see cref="Key"/> as the grain key.</summary>
[Alias("oml.ICatalogGrain")]
[GrainResource(AccessTarget.Filtered)]
public interface ICatalogGrain : IGrainWithStringKey
{
    /// <summary>The grain key.</summary>
    const string Key = "catalog";

    /// <summary>Returns a page of the resources that the caller may read, newest first, as the HTTP API does.</summary>
    /// <exception cref="InvalidInputException">The status, offset or limit is invalid.</exception>
    /// <exception cref="AccessRefusedException">The caller is limited to some models, and the list could reveal others.</exception>
    [ClientAccess(Permission.Read, ClientScope.Checked)]
    [Alias("List")]
    Task<CatalogPage> ListAsync(CatalogRequest request, CancellationToken cancellationToken);
}
