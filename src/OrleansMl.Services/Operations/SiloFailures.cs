using Orleans.Runtime.Messaging;
using OrleansMl.Contracts;

namespace OrleansMl.Services.Operations;

/// <summary>Handles grain calls to failed silos.</summary>
public static class SiloFailures
{
    /// <summary>Checks whether a call failed because of a silo, a link or the database, which says nothing about the call's subject.</summary>
    public static bool IsSiloFailure(Exception error) =>
        error
            is OrleansMessageRejectionException
                or ConnectionFailedException
                or TimeoutException
                or UnavailableException { IsOutage: true }
        || IsPlacementOnDeadSilo(error)
        || IsExpiredPlacement(error);

    /// <summary>Checks whether a call timed out before its grain had a silo. Orleans reports that like a cancellation.</summary>
    public static bool IsExpiredPlacement(Exception error) =>
        error is OperationCanceledException
        && error.Message.StartsWith("Message expired before placement", StringComparison.Ordinal);

    /// <summary>Makes a call and retries once if the target silo went down. For idempotent calls only.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> operation)
    {
        try
        {
            return await operation();
        }
        catch (OrleansMessageRejectionException)
        {
            return await operation();
        }
    }

    // Orleans' grain directory has no exception type for this.
    private static bool IsPlacementOnDeadSilo(Exception error) =>
        error is OrleansException
        && error.Message.Contains(" on invalid silo: ", StringComparison.Ordinal);
}
