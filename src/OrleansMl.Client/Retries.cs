using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Client;

/// <summary>Retries calls according to the client's options, with jittered exponential back-off.</summary>
internal sealed class Retries(OrleansMlClientOptions options)
{
    private static readonly ResiliencePropertyKey<long> FirstFailureKey = new("oml.first-failure");

    private readonly Lock _gate = new();

    /// <summary>Formats a number of attempts for a message.</summary>
    public static string Count(int tries) =>
        tries == 1 ? "1 attempt" : Invariant($"{tries} attempts");

    /// <summary>Returns the next random number for retry jitter, from 0 to 1.</summary>
    public double NextRandom()
    {
        lock (_gate)
            return options.Random.NextDouble();
    }

    /// <summary>Returns whether the options allow another retry.</summary>
    /// <param name="retries">The number of retries so far.</param>
    /// <param name="firstFailure">The timestamp of the first failure.</param>
    /// <param name="isOutage">Whether the last failure indicates an outage.</param>
    public bool Allows(int retries, long firstFailure, bool isOutage) =>
        retries < options.MaxRetries
        || (
            isOutage
            && options.MaxRetries > 0
            && options.TimeProvider.GetElapsedTime(firstFailure) < options.OutageTimeout
        );

    /// <summary>Creates the Polly retry strategy.</summary>
    /// <param name="isWorthIt">Whether an outcome should be retried.</param>
    /// <param name="isOutage">Whether an outcome that should be retried indicates an outage.</param>
    /// <param name="delay">The delay before the retry, or null to derive the delay from the options.</param>
    /// <param name="notice">A function that is called before a retry and returns the last attempt's failure.</param>
    public RetryStrategyOptions<T> Strategy<T>(
        Func<ResilienceContext, Outcome<T>, bool> isWorthIt,
        Func<ResilienceContext, Outcome<T>, bool> isOutage,
        Func<ResilienceContext, Outcome<T>, TimeSpan?> delay,
        Func<OnRetryArguments<T>, string> notice
    ) =>
        new()
        {
            MaxRetryAttempts = int.MaxValue,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            Delay = options.RetryDelay,
            MaxDelay = options.MaxRetryDelay,
            Randomizer = NextRandom,
            ShouldHandle = args =>
                new(
                    isWorthIt(args.Context, args.Outcome)
                        && Allows(
                            args.AttemptNumber,
                            GetFirstFailure(args.Context),
                            isOutage(args.Context, args.Outcome)
                        )
                ),
            DelayGenerator = args =>
            {
                // Only time limits the retries of an outage, so they must not follow each other without a delay.
                var requested = delay(args.Context, args.Outcome);
                var isTooSoon =
                    args.AttemptNumber >= options.MaxRetries && requested < options.RetryDelay;
                return new(isTooSoon ? null : requested);
            },
            OnRetry = args =>
            {
                var failure = notice(args);
                options.OnRetry?.Invoke(
                    new RetryNotice(args.AttemptNumber + 1, args.RetryDelay, failure)
                );
                return default;
            },
        };

    private long GetFirstFailure(ResilienceContext context)
    {
        if (context.Properties.TryGetValue(FirstFailureKey, out var timestamp))
            return timestamp;

        timestamp = options.TimeProvider.GetTimestamp();
        context.Properties.Set(FirstFailureKey, timestamp);
        return timestamp;
    }
}
