namespace OrleansMl.Testing;

/// <summary>One silo's share of its test cluster's temporary folder, which is deleted when the last silo is disposed.</summary>
internal sealed class TestFolder : IDisposable
{
    private static readonly Dictionary<string, int> Users = [];
    private int _isDisposed;

    // A test that fails may never dispose its cluster.
    static TestFolder() =>
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            lock (Users)
                Users.Keys.ToList().ForEach(Delete);
        };

    public TestFolder(string cluster)
    {
        Root = Path.Combine(Path.GetTempPath(), $"oml-test-{cluster}");
        lock (Users)
        {
            Users[Root] = Users.GetValueOrDefault(Root) + 1;
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(Root);
            else
                Directory.CreateDirectory(
                    Root,
                    UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
                );
        }
    }

    public string Root { get; }

    public void Dispose()
    {
        lock (Users)
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0 && --Users[Root] == 0)
                Delete(Root);
        }
    }

    private static void Delete(string root)
    {
        try
        {
            if (Directory.Exists(root))
                Directory.Delete(root, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Windows keeps a file that is still open. The process's exit tries again.
        }
    }
}
