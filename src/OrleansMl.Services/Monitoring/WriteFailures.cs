using System.Data.Common;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Services.Monitoring;

internal static class WriteFailures
{
    /// <summary>
    /// Whether the cluster or a store caused an error, so that the same rows may be written later. Any other error comes from the rows
    /// themselves, and a log that kept them would never empty.
    /// </summary>
    public static bool IsTemporary(Exception error) =>
        error
            is UnavailableException
                or OverloadedException
                or ConflictException
                or NotFoundException
                or AccessRefusedException
                or OrleansException
                or DbException
                or IOException
                or UnauthorizedAccessException
                or TimeoutException
                or OperationCanceledException;
}
