using System.Globalization;

namespace OrleansMl.Hosting.Operations;

/// <summary>A folder that the silo writes to.</summary>
/// <param name="Name">The directory's purpose, as named in metrics.</param>
internal sealed record DiskPlace(string Name, string Path)
{
    // Keeps a small volume from always counting as full.
    private const int MinShare = 10;

    /// <summary>Tries to create the directory. <see cref="Check"/> reports any failure.</summary>
    public void Make()
    {
        try
        {
            Directory.CreateDirectory(Path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return;
        }
    }

    /// <summary>Checks that the directory is writable and has free space.</summary>
    /// <param name="minFreeBytes">The required free bytes, capped at a tenth of the volume's size.</param>
    /// <returns>The free bytes, and the problem or null.</returns>
    public (long Free, string? Problem) Check(long minFreeBytes)
    {
        try
        {
            if (!Directory.Exists(Path))
                return (0, $"the folder '{Path}' ({Name}) no longer exists; recreate it");
            var drive = new DriveInfo(Path);
            var free = drive.AvailableFreeSpace;
            var wanted = Math.Min(minFreeBytes, drive.TotalSize / MinShare);
            if (free < wanted)
                return (
                    free,
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"the disk of '{Path}' ({Name}) has {free} bytes free, but {wanted} are required ({SiloOptions.Section}:{nameof(SiloOptions.MinFreeBytes)}); free up disk space"
                    )
                );
            Try();
            return (free, null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return (0, $"the folder '{Path}' ({Name}) is not writable: {e.Message}");
        }
    }

    // A quota, a lack of inodes or a volume that became read-only doesn't show in the free bytes.
    private void Try()
    {
        using var file = File.OpenHandle(
            System.IO.Path.Combine(Path, $".oml-{Environment.ProcessId}-{Name}"),
            // On ext4, truncating a file makes its close write to the disk.
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None,
            FileOptions.DeleteOnClose
        );
        RandomAccess.Write(file, [0], 0);
    }
}
