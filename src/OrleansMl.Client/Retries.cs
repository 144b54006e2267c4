using Polly;
using Polly.Retry;

namespace OrleansMl.Client;

/// <summary>Retries calls according to the client's options, with jittered exponential back-off.</summary>
internal sealed class Retries(OrleansMlClientOptions options)
{
    private readonly Lock _gate = new();

    /// <summary>Formats a number of attempts for a message.</summary>
    public static string Count(int tries) => tries == 1 ? "1 attempt" : $"{tries} attempts";

    /// <summary>Returns the next random number for retry jitter, from 0 to 1.</summary>
    public double NextRandom()
    {
        lock (_gate)
            return options.Random.NextDouble();
    }

    /// <summary>Creates the Polly retry strategy.</summary>
    /// <param name="isWorthIt">Whether an outcome should be retried.</param>
    /// <param name="delay">The delay before the retry, or null to derive the delay from the options.</param>
    /// <param name="notice">A function that is called before a retry and returns the last attempt's failure.</param>
    public RetryStrategyOptions<T> Strategy<T>(
        Func<ResilienceContext, Outcome<T>, bool> isWorthIt,
        Func<ResilienceContext, Outcome<T>, TimeSpan?> delay,
        Func<OnRetryArguments<T>, string> notice
    ) =>
        new()
        {
            MaxRetryAttempts = options.MaxRetries,
            BackoffType = DelayBackoffType.Exponential,
            UseJitter = true,
            Delay = options.RetryDelay,
            MaxDelay = options.MaxRetryDelay,
            Randomizer = NextRandom,
            ShouldHandle = args => new(isWorthIt(args.Context, args.Outcome)),
            DelayGenerator = args => new(delay(args.Context, args.Outcome)),
            OnRetry = args =>
            {
                var failure = notice(args);
                options.OnRetry?.Invoke(
                    new RetryNotice(args.AttemptNumber + 1, args.RetryDelay, failure)
                );
                return default;
            },
        };
}
