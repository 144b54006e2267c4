using Orleans.Storage;

namespace OrleansMl.Storage.Operations;

/// <summary>Grain storage whose ETags can be read without claiming the state.</summary>
public interface IVersionedGrainStorage : IGrainStorage
{
    /// <summary>Returns the ETag of a stored state, or null if the state does not exist.</summary>
    Task<string?> ReadETagAsync<T>(
        string stateName,
        GrainId grainId,
        CancellationToken cancellationToken
    );
}
