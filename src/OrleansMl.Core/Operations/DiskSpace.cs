namespace OrleansMl.Core.Operations;

/// <summary>Tells a disk that is full from one that is broken: the first mends itself as soon as somebody frees space.</summary>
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

    /// <summary>Whether something failed because a disk, or what a user may have of it, is full.</summary>
    public static bool IsFull(Exception exception) => FindFull(exception) is not null;

    /// <summary>What the first error of a disk that is full says, with what was added to it on its way; null: no disk is.</summary>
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

    /// <summary>For what a full disk makes others throw, such as a database: the same error as the disk's own.</summary>
    public static IOException Full(Exception cause)
    {
        ArgumentNullException.ThrowIfNull(cause);
        return new IOException(cause.Message, cause) { HResult = NoSpaceLeft };
    }
}
