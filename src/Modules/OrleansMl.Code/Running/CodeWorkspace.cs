using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Core.Code;
using OrleansMl.Platform;

namespace OrleansMl.Code.Running;

/// <summary>
/// The private directory in which this silo's attempts get their folders. It is outside the data folder, which records its path so
/// that a restarted silo can delete what it left behind.
/// </summary>
internal sealed partial class CodeWorkspace(
    CodeOptions options,
    CodeSilo silo,
    ILogger<CodeWorkspace> logger
) : IHostedService, IDisposable
{
    private const string Prefix = "oml-code-";

    private readonly Lock _lock = new();
    private readonly string _record = Path.Combine(silo.DataDirectory, "code-directory");
    private string? _root;
    private FileStream? _inUse;
    private int _next;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_root is null)
                DeleteRecorded();
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        if (_root is not null)
            Delete(_root);
        _inUse?.Dispose();
    }

    /// <summary>Creates the folders of an attempt. Their paths are short, because the path of a Unix socket has at most 107 bytes.</summary>
    public CodeFolders Create()
    {
        lock (_lock)
        {
            // A cleaner of temporary files may have removed the directory.
            if (!Directory.Exists(_root))
                _root = CreateRoot();
            return new CodeFolders(Path.Combine(_root, $"{++_next}"));
        }
    }

    /// <summary>Deletes a folder, and only logs a failure.</summary>
    public void Delete(string folder)
    {
        try
        {
            CodeFolders.Delete(folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotDeleted(error, folder);
        }
    }

    private string CreateRoot()
    {
        if (!HostPlatform.HasLinuxFacilities)
            throw new PlatformNotSupportedException("Scripts and notebooks run only on Linux.");

        DeleteRecorded();

        // systemd sets this variable. A service's temporary folder is private, so Docker's daemon would mount empty folders in its place.
        var cache = Environment.GetEnvironmentVariable("CACHE_DIRECTORY")?.Split(':')[0];
        var root = Path.Combine(
            Path.GetFullPath(
                options.WorkDirectory ?? (cache is { Length: > 0 } ? cache : Path.GetTempPath())
            ),
            Prefix + Guid.NewGuid().ToString("N")[..12]
        );
        File.WriteAllText(_record, root);
        Directory.CreateDirectory(
            root,
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );

        // The lock keeps a silo that was started from a copy of the data folder from deleting this directory.
        _inUse?.Dispose();
        _inUse = LockDirectory(root);
        return Path.GetDirectoryName(CodeFolders.GetRealPath(_inUse))!;
    }

    private void DeleteRecorded()
    {
        var root = File.Exists(_record) ? File.ReadAllText(_record) : "";
        if (
            !Path.GetFileName(root).StartsWith(Prefix, StringComparison.Ordinal)
            || !Directory.Exists(root)
        )
            return;

        try
        {
            using var unused = LockDirectory(root);
            Delete(root);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotDeleted(error, root);
        }
    }

    private static FileStream LockDirectory(string root) =>
        new(
            Path.Combine(root, "lock"),
            FileMode.OpenOrCreate,
            FileAccess.ReadWrite,
            FileShare.None
        );

    [LoggerMessage(LogLevel.Warning, "The task folder {Folder} could not be deleted")]
    private partial void LogNotDeleted(Exception error, string folder);
}
