using System.Globalization;

namespace OrleansMl.Hosting.Operations;

/// <summary>The silo's data folder, locked for this process as long as it runs.</summary>
internal sealed class DataDirectory : IDisposable
{
    private readonly FileStream _lock;

    private DataDirectory(string path, FileStream @lock)
    {
        Path = path;
        _lock = @lock;
    }

    public string Path { get; }

    /// <summary>Creates the directory if needed and locks it. The lock is released when the process exits, even on a crash.</summary>
    /// <exception cref="ConfigurationException">The directory cannot be created, or another process has locked it.</exception>
    public static DataDirectory Lock(string directory)
    {
        var path = System.IO.Path.GetFullPath(directory);
        try
        {
            Directory.CreateDirectory(path);
            var @lock = new FileStream(
                System.IO.Path.Combine(path, "lock"),
                FileMode.OpenOrCreate,
                FileAccess.ReadWrite,
                FileShare.None
            );

            // A directory that a silo has used holds its data and secrets. One that no silo has used may be shared.
            if (File.Exists(System.IO.Path.Combine(path, Incarnation)))
                RestrictToOwner(path);
            return new DataDirectory(path, @lock);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException([
                $"Silo:DataDirectory: expected a folder used only by this silo, got '{path}': {e.Message}",
            ]);
        }
    }

    /// <summary>Returns a number that increases with each start, even if the clock was set back.</summary>
    public long NextIncarnation(TimeProvider time)
    {
        var file = System.IO.Path.Combine(Path, Incarnation);
        var last =
            File.Exists(file)
            && long.TryParse(File.ReadAllText(file), CultureInfo.InvariantCulture, out var read)
                ? read
                : 0;
        var next = Math.Max(last + 1, time.GetUtcNow().UtcTicks);
        var staged = file + ".new";
        File.WriteAllText(staged, next.ToString(System.Globalization.CultureInfo.InvariantCulture));
        File.Move(staged, file, overwrite: true);
        return next;
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    /// <summary>Removes other users' access, unless the directory has the sticky bit or belongs to another user.</summary>
    public static void RestrictToOwner(string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        var mode = File.GetUnixFileMode(path);
        if ((mode & Others) == UnixFileMode.None || mode.HasFlag(UnixFileMode.StickyBit))
            return;
        try
        {
            File.SetUnixFileMode(path, mode & ~Others);
        }
        catch (UnauthorizedAccessException)
        {
            // Only the owner can change the mode.
        }
    }

    private const string Incarnation = "incarnation";

    private const UnixFileMode Others =
        UnixFileMode.GroupRead
        | UnixFileMode.GroupWrite
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherWrite
        | UnixFileMode.OtherExecute;
}
