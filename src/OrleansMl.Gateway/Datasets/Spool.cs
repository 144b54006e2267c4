using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Temporary disk storage for uploads. Each process locks its own folder; unlocked folders were left by killed processes and are deleted.</summary>
internal sealed partial class Spool : IDisposable
{
    private const string Prefix = "oml-upload-";
    private const string LockName = ".lock";
    private readonly GatewayOptions _options;
    private readonly ILogger<Spool> _logger;
    private readonly string _root;
    private readonly string _folder;
    private readonly FileStream _lock;

    public Spool(IOptions<GatewayOptions> options, ILogger<Spool> logger)
    {
        _options = options.Value;
        _logger = logger;
        _root =
            _options.SpoolDirectory.Length > 0
                ? Path.GetFullPath(_options.SpoolDirectory)
                : Path.GetTempPath();
        Directory.CreateDirectory(_root);
        Sweep();
        _folder = Path.Combine(_root, $"{Prefix}{Guid.NewGuid():N}");
        CreatePrivate(_folder);
        _lock = new FileStream(
            Path.Combine(_folder, LockName),
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.None
        );
    }

    /// <summary>A new folder for one upload; disposing it deletes what is in it.</summary>
    public SpoolFolder CreateFolder()
    {
        var path = Path.Combine(_folder, Guid.NewGuid().ToString("N"));
        CreatePrivate(path);
        return new SpoolFolder(path, DeleteLogged);
    }

    /// <summary>Rejects a write if the disk lacks space for it.</summary>
    /// <exception cref="RequestException">507.</exception>
    public void RequireSpace(long bytes)
    {
        var free = new DriveInfo(_folder).AvailableFreeSpace;
        if (free - bytes < _options.MinFreeBytes)
            throw RequestException.StorageFull(
                $"Not enough disk space for uploads in '{_root}': {free} bytes are free, and writing {bytes} more would leave less than the minimum of {_options.MinFreeBytes} ({GatewayOptions.Section}:{nameof(GatewayOptions.MinFreeBytes)}). Free up space or set {GatewayOptions.Section}:{nameof(GatewayOptions.SpoolDirectory)} to a larger disk."
            );
    }

    public void Dispose()
    {
        _lock.Dispose();
        DeleteLogged(_folder);
    }

    private void Sweep()
    {
        foreach (var folder in Directory.EnumerateDirectories(_root, $"{Prefix}*"))
        {
            if (IsAbandoned(folder))
            {
                LogSwept(folder);
                DeleteLogged(folder);
            }
        }
    }

    private static bool IsAbandoned(string folder)
    {
        try
        {
            // Locks are advisory on Unix and mandatory on Windows; either way, this fails if the owner is alive.
            using var probe = new FileStream(
                Path.Combine(folder, LockName),
                FileMode.Open,
                FileAccess.Write,
                FileShare.None
            );
            return true;
        }
        catch (IOException)
        {
            // In use, or not yet made by a process that is just starting.
            return false;
        }
        catch (UnauthorizedAccessException)
        {
            // The folder belongs to another user.
            return false;
        }
    }

    private static void CreatePrivate(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(
                path,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
    }

    private void DeleteLogged(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNotDeleted(e, folder);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Deleting {Folder}, which holds uploads left by a terminated process."
    )]
    private partial void LogSwept(string folder);

    [LoggerMessage(
        LogLevel.Warning,
        "{Folder} could not be deleted; will retry at the next start."
    )]
    private partial void LogNotDeleted(Exception exception, string folder);
}
