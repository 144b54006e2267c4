using OrleansMl.Core.Security;

namespace OrleansMl.Services.Security;

/// <summary>One silo's replica of the API key ring, keyed by silo name.</summary>
[Alias("oml.IKeyRingReplicaGrain")]
internal interface IKeyRingReplicaGrain : IGrainWithStringKey
{
    /// <summary>Applies the keys. They are in effect on the silo when this returns.</summary>
    [Alias("Apply")]
    Task ApplyAsync(ApiKeyRing ring, CancellationToken cancellationToken);
}
