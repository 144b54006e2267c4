using OrleansMl.Contracts;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Services.Monitoring;

/// <summary>Holds a report with an unknown key back while a first cycle stores the open cases of its table.</summary>
internal static class AwaitedCases
{
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(250);

    // Well below the timeout of a grain call.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(20);

    // A cycle that never succeeds must not make every unknown key an error.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    /// <summary>Returns whether cases may have been stored since a lookup that has just ended.</summary>
    /// <exception cref="UnavailableException">They are not stored yet.</exception>
    public static async Task<bool> WaitAsync(
        IOutcomeRowStore store,
        string model,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var start = time.GetUtcNow();
        while (true)
        {
            var opening = (await store.GetStateAsync(model, cancellationToken)).Opening;
            if (opening is null || start - opening.Since > MaxAge)
                return false;
            if (opening.IsStored)
                return true;
            if (time.GetUtcNow() - start > MaxWait)
                throw new UnavailableException(
                    $"The open cases among the training rows of model '{model}' are still being stored. Report the outcomes again; none counts twice."
                );

            await Task.Delay(CheckPeriod, time, cancellationToken);
        }
    }
}
