namespace OrleansMl.Core.Operations;

/// <summary>Distinguishes a full disk, which recovers once space is freed, from a broken one.</summary>
public static class DiskSpace
{
    private const int NoSpaceLeft = 28;

    // errno ENOSPC and EDQUOT; ERROR_DISK_FULL and ERROR_HANDLE_DISK_FULL as HRESULTs.
    private static readonly int[] FullResults =
    [
        NoSpaceLeft,
        OperatingSystem.IsMacOS() ? 69 : 122,
        unchecked((int)0x80070070),
        unchecked((int)0x80070027),
    ];

    /// <summary>Checks whether a failure was caused by a full disk or an exhausted disk quota.</summary>
    public static bool IsFull(Exception exception) => FindFull(exception) is not null;

    /// <summary>Returns the disk-full error message, including context added by wrapping exceptions, or null if the disk is not full.</summary>
    public static string? FindFull(Exception exception)
    {
        ArgumentNullException.ThrowIfNull(exception);
        IOException? outermost = null;
        for (var e = exception; e is not null; e = e.InnerException)
        {
            if (e is not IOException io)
                continue;
            outermost ??= io;
            if (FullResults.Contains(io.HResult))
                return outermost.Message;
        }
        return exception is AggregateException many
            ? many.InnerExceptions.Select(FindFull).FirstOrDefault(text => text is not null)
            : null;
    }

    /// <summary>Wraps another component's disk-full error, such as a database's, as the equivalent I/O error.</summary>
    public static IOException Full(Exception cause)
    {
        ArgumentNullException.ThrowIfNull(cause);
        return new IOException(cause.Message, cause) { HResult = NoSpaceLeft };
    }
}
