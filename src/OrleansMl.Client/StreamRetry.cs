using Polly;
using Polly.Retry;
using static System.FormattableString;

namespace OrleansMl.Client;

/// <summary>Reconnects one event stream or download, until too many consecutive connections have broken without progress.</summary>
internal sealed class StreamRetry
{
    private readonly GatewayTransport _transport;
    private readonly string _what;
    private readonly ResiliencePipeline<string?> _pipeline;

    // Polly's own count of attempts cannot be reset, and does not last from one event to the next.
    private int _broken;
    private long _firstBreak;

    public StreamRetry(GatewayTransport transport, string what)
    {
        _transport = transport;
        _what = what;
        var options = transport.Options;
        _pipeline = new ResiliencePipelineBuilder<string?> { TimeProvider = options.TimeProvider }
            .AddRetry(
                new RetryStrategyOptions<string?>
                {
                    MaxRetryAttempts = int.MaxValue,
                    ShouldHandle = args => new(args.Outcome.Result is not null && MayRetry()),
                    DelayGenerator = _ => new(transport.Backoff(_broken)),
                    OnRetry = args =>
                    {
                        _broken++;
                        options.OnRetry?.Invoke(
                            new RetryNotice(_broken, args.RetryDelay, args.Outcome.Result!)
                        );
                        return default;
                    },
                }
            )
            .Build();
    }

    /// <summary>Resets the count after progress.</summary>
    public void Reset() => _broken = 0;

    /// <summary>Repeats an attempt until it succeeds. Exceptions are not retried.</summary>
    /// <param name="attempt">Returns why the connection broke, or null on success.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="OrleansMlException">Too many consecutive connections broke.</exception>
    public async Task ExecuteAsync(Func<Task<string?>> attempt, CancellationToken cancellationToken)
    {
        // The caller may be a grain, and attempts call its callbacks.
        var context = ResilienceContextPool.Shared.Get(
            continueOnCapturedContext: true,
            cancellationToken
        );
        try
        {
            if (
                await _pipeline.ExecuteAsync(_ => new ValueTask<string?>(attempt()), context) is
                { } failure
            )
                throw new OrleansMlException(
                    Invariant(
                        $"{_what}: the stream was interrupted {_broken + 1} times in a row and delivered no new events. Last error: {failure}."
                    )
                );
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    private bool MayRetry()
    {
        if (_broken == 0)
            _firstBreak = _transport.Options.TimeProvider.GetTimestamp();
        return _transport.Retries.Allows(_broken, _firstBreak, isOutage: true);
    }
}
