using System.Globalization;

namespace OrleansMl.Hosting.Operations;

/// <summary>A folder that the silo writes to.</summary>
/// <param name="Name">What it is for, as metrics call it.</param>
/// <param name="Path">Where it is.</param>
internal sealed record DiskPlace(string Name, string Path)
{
    // A small volume is not full from the start.
    private const int LeastShare = 10;

    /// <summary>Makes the folder if it can; <see cref="Look"/> says what is wrong when it can't.</summary>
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

    /// <summary>Looks whether more can be written there.</summary>
    /// <param name="minFreeBytes">Bytes that are to be free; of a volume smaller than ten times that, a tenth is enough.</param>
    /// <returns>The free bytes, and what is wrong; null: nothing.</returns>
    public (long Free, string? Problem) Look(long minFreeBytes)
    {
        try
        {
            if (!Directory.Exists(Path))
                return (0, $"the folder '{Path}' ({Name}) no longer exists; recreate it");
            var drive = new DriveInfo(Path);
            var free = drive.AvailableFreeSpace;
            var wanted = Math.Min(minFreeBytes, drive.TotalSize / LeastShare);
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
            FileMode.Create,
            FileAccess.Write,
            FileShare.None,
            FileOptions.DeleteOnClose
        );
        RandomAccess.Write(file, [0], 0);
    }
}
