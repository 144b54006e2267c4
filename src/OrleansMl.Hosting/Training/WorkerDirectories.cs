using System.Text;

namespace OrleansMl.Hosting.Training;

/// <summary>The silo's directories for workers. The data directory is locked exclusively, so anything found at startup was left by a dead process.</summary>
internal sealed class WorkerDirectories : IDisposable
{
    /// <summary>Unix socket paths are limited to 108 bytes including the terminator, and the file name needs some of them.</summary>
    private const int MaxSocketDirectoryBytes = 80;
    private readonly string _sockets;
    private readonly bool _temporary;
    private int _next;

    /// <summary>Recreates the directories.</summary>
    public WorkerDirectories(string dataDirectory)
    {
        Scratch = Path.GetFullPath(Path.Combine(dataDirectory, "scratch"));
        Recreate(Scratch);
        Embeddings = Path.GetFullPath(Path.Combine(dataDirectory, "embeddings"));
        var sockets = Path.GetFullPath(Path.Combine(dataDirectory, "run"));
        _temporary = Encoding.UTF8.GetByteCount(sockets) > MaxSocketDirectoryBytes;
        if (_temporary)
        {
            _sockets = Directory.CreateTempSubdirectory("oml-").FullName;
        }
        else
        {
            _sockets = sockets;
            Recreate(sockets);
        }
    }

    /// <summary>The parent of the attempts' scratch directories.</summary>
    public string Scratch { get; }

    /// <summary>The cache of frozen encoders' outputs. Unlike the other folders, it is kept across restarts.</summary>
    public string Embeddings { get; }

    /// <summary>A new path for a socket.</summary>
    public string NextSocket() =>
        Path.Combine(_sockets, $"{Interlocked.Increment(ref _next)}.sock");

    /// <summary>A new, empty folder for an attempt.</summary>
    public string CreateScratch(string run, int attempt)
    {
        // The number comes first, because Windows reserves names such as "aux.1".
        var path = Path.Combine(Scratch, $"{Interlocked.Increment(ref _next)}.{run}.{attempt}");
        Directory.CreateDirectory(path);
        return path;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_temporary && Directory.Exists(_sockets))
            Directory.Delete(_sockets, recursive: true);
    }

    private static void Recreate(string path)
    {
        // Delete only the contents, since the directory may be a mount point.
        var left = new DirectoryInfo(path);
        foreach (var folder in left.Exists ? left.GetDirectories() : [])
            folder.Delete(recursive: true);
        foreach (var file in left.Exists ? left.GetFiles() : [])
            file.Delete();
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(
                path,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
    }
}
