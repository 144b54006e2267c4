using System.Diagnostics;

namespace OrleansMl.Silo.Tests.Federated;

/// <summary>A disk of a few megabytes, in memory, that a test fills and clears.</summary>
internal sealed class SmallDisk : IAsyncDisposable
{
    private readonly bool _isOwn;

    private SmallDisk(string path, bool isOwn) => (Path, _isOwn) = (path, isOwn);

    public string Path { get; }

    private string Filler => System.IO.Path.Combine(Path, "filler");

    /// <summary>Mounts it; the test is skipped where that isn't allowed.</summary>
    public static async Task<SmallDisk> MountAsync(int mebibytes)
    {
        var disk = await TryMountAsync(mebibytes);
        Assert.SkipUnless(disk is not null, "Only root can mount a small disk.");
        return disk;
    }

    /// <summary>Mounts it; null where that isn't allowed.</summary>
    /// <param name="at">An existing folder; null creates one.</param>
    public static async Task<SmallDisk?> TryMountAsync(int mebibytes, string? at = null)
    {
        var path = at ?? Directory.CreateTempSubdirectory("oml-disk-").FullName;
        var mounted = await RunAsync(
            "mount",
            "-t",
            "tmpfs",
            "-o",
            $"size={mebibytes}m",
            "tmpfs",
            path
        );
        if (!mounted && at is null)
            Directory.Delete(path);
        return mounted ? new SmallDisk(path, at is null) : null;
    }

    /// <summary>Uses up the free space.</summary>
    public void Fill()
    {
        using var file = new FileStream(
            Filler,
            FileMode.Append,
            FileAccess.Write,
            FileShare.None,
            0
        );
        // The last page, too.
        for (var block = new byte[1 << 20]; block.Length > 0; block = new byte[block.Length / 2])
        {
            try
            {
                while (true)
                    file.Write(block);
            }
            catch (IOException)
            {
                // Retry with a smaller block.
            }
        }
    }

    public void Clear() => File.Delete(Filler);

    public async ValueTask DisposeAsync()
    {
        // Unmount lazily, since a process may still use it.
        await RunAsync("umount", "-l", Path);
        if (_isOwn)
            Directory.Delete(Path);
    }

    private static async Task<bool> RunAsync(string program, params string[] arguments)
    {
        if (OperatingSystem.IsWindows())
            return false;
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments)
            {
                RedirectStandardError = true,
                UseShellExecute = false,
            }
        )!;
        await process.StandardError.ReadToEndAsync(CancellationToken.None);
        await process.WaitForExitAsync(CancellationToken.None);
        return process.ExitCode == 0;
    }
}
