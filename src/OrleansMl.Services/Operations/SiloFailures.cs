namespace OrleansMl.Services.Operations;

/// <summary>Handles grain calls to failed silos.</summary>
internal static class SiloFailures
{
    /// <summary>Checks whether a call failed because its target silo is down. Another silo takes over its grains.</summary>
    public static bool IsSiloFailure(Exception error) => error is OrleansMessageRejectionException;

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
}
