namespace OrleansMl.Data.Datasets;

/// <summary>
/// A temporary folder for one import's shards, deleted on disposal. An adjacent lock file marks it as in use; the next import removes folders
/// left by killed processes.
/// </summary>
internal sealed class ImportDirectory : IDisposable
{
    private const string Prefix = "oml-import-";
    private const string LockExtension = ".lock";

    private readonly FileStream _lock;

    public ImportDirectory(string parent)
    {
        Directory.CreateDirectory(parent);
        Sweep(parent);
        Path = System.IO.Path.Combine(parent, Prefix + System.IO.Path.GetRandomFileName());
        // Lock before creating the folder, so that cleanup never finds it unlocked.
        _lock = Lock(Path);
        Directory.CreateDirectory(Path);
    }

    public string Path { get; }

    public void Dispose()
    {
        Directory.Delete(Path, recursive: true);
        _lock.Dispose();
    }

    private static void Sweep(string parent)
    {
        foreach (var path in Directory.GetDirectories(parent, Prefix + "*"))
        {
            try
            {
                using var held = Lock(path);
                Directory.Delete(path, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The folder is in use or belongs to another user.
                continue;
            }
        }
    }

    private static FileStream Lock(string path) =>
        new(
            path + LockExtension,
            FileMode.OpenOrCreate,
            FileAccess.ReadWrite,
            FileShare.None,
            1,
            FileOptions.DeleteOnClose
        );
}
