using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Models;

/// <summary>
/// Stores the record of one model version. The record is written once, at registration. This grain's key is the version's id, such as
/// <c>churn@7</c>.
/// </summary>
[Alias("oml.IModelVersionGrain")]
[ClientAccess(Permission.None)]
[GrainResource(ResourceKind.Model)]
public interface IModelVersionGrain : IGrainWithStringKey
{
    /// <summary>Stores the model version's record. Repeating the call has no effect.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Create")]
    Task CreateAsync(ModelVersionSnapshot version, CancellationToken cancellationToken);

    /// <summary>Deletes the model version's record. Repeating the call has no effect.</summary>
    [Experimental(SiloOnly.Id, Message = SiloOnly.Message)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    [Alias("Delete")]
    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Returns the model version's record, or null if it does not exist.</summary>
    [ClientAccess(Permission.Read, ClientScope.Key)]
    [Alias("Get")]
    Task<ModelVersionSnapshot?> GetAsync(CancellationToken cancellationToken);
}
