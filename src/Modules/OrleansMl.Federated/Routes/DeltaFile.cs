using System.Security.Cryptography;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Gateway.Datasets;

namespace OrleansMl.Federated.Routes;

/// <summary>A temporary file with the delta between two sets of weights, deleted on disposal.</summary>
internal sealed class DeltaFile : IDisposable
{
    private readonly SpoolFolder _folder;
    private readonly string _path;

    public DeltaFile(SpoolFolder folder, string path)
    {
        _folder = folder;
        _path = path;
        using var file = File.OpenRead(path);
        Bytes = file.Length;
        Content = ArtifactId.FromDigest(SHA256.HashData(file));
    }

    public long Bytes { get; }

    /// <summary>The content hash.</summary>
    public ArtifactId Content { get; }

    /// <summary>Opens the file; returns null if it has been deleted.</summary>
    public Stream? TryOpen()
    {
        try
        {
            return new FileStream(
                _path,
                new FileStreamOptions
                {
                    Share = FileShare.Read | FileShare.Delete,
                    Options = FileOptions.Asynchronous,
                }
            );
        }
        catch (IOException error)
            when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void Dispose() => _folder.Dispose();
}
