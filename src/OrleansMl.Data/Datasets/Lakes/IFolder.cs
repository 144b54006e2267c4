using OrleansMl.Core.Connections.Buckets;

namespace OrleansMl.Data.Datasets.Lakes;

/// <summary>A folder in a bucket, in an archive or on disk. Keys are relative to it, and are never used as paths on disk.</summary>
internal interface IFolder
{
    /// <summary>The folder's name in messages.</summary>
    string Name { get; }

    /// <summary>Lists the files whose keys begin with a prefix.</summary>
    Task<List<BucketObject>> ListAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Returns a local path for each listed file, in the same order.</summary>
    Task<string[]> FetchAsync(
        IReadOnlyList<BucketObject> files,
        CancellationToken cancellationToken
    );
}
