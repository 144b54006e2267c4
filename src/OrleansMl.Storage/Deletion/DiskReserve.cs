using Microsoft.Extensions.Logging;
using OrleansMl.Core.Operations;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Storage.Deletion;

/// <summary>A file next to the SQLite database. PostgreSQL's disk is out of a silo's reach, so it has no reserve.</summary>
internal sealed partial class DiskReserve(Database database, ILogger<DiskReserve> logger)
    : IDiskReserve
{
    // Twice the size at which SQLite starts to reuse its write-ahead log.
    private const long Bytes = 8 << 20;

    public void Refill() =>
        Change(
            (file, free) =>
            {
                if (file.Exists || free < 2 * Bytes)
                    return;

                using var handle = File.OpenHandle(
                    file.FullName,
                    FileMode.CreateNew,
                    FileAccess.Write,
                    preallocationSize: Bytes
                );
                RandomAccess.SetLength(handle, Bytes);
            }
        );

    public void ReleaseIfFull() =>
        Change(
            (file, free) =>
            {
                if (free < Bytes)
                    file.Delete();
            }
        );

    private void Change(Action<FileInfo, long> change)
    {
        if (database is not SqliteDatabase)
            return;

        try
        {
            var file = new FileInfo($"{database.Location}-reserve");
            change(file, new DriveInfo(file.DirectoryName!).AvailableFreeSpace);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogFailed(error);
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The disk space that is reserved for deletions could not be changed"
    )]
    private partial void LogFailed(Exception error);
}
