namespace OrleansMl.Core.Security;

/// <summary>Reports the storage that projects use.</summary>
public interface IStorageUsage
{
    /// <summary>Returns the size of a project's stored artifacts, in bytes.</summary>
    Task<long> GetStoredBytesAsync(string project, CancellationToken cancellationToken);
}
