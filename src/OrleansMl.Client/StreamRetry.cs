using static System.FormattableString;

namespace OrleansMl.Client;

/// <summary>Counts consecutive event stream connections that broke without an event, and waits between them.</summary>
internal sealed class StreamRetry(GatewayTransport transport, string what)
{
    private int _broken;
    private long _firstBreak;

    /// <summary>Resets the count after an event arrived.</summary>
    public void Reset() => _broken = 0;

    /// <summary>Waits before the next connection.</summary>
    /// <exception cref="OrleansMlException">Too many consecutive connections broke.</exception>
    public async Task WaitAsync(string failure, CancellationToken cancellationToken)
    {
        var options = transport.Options;
        if (_broken == 0)
            _firstBreak = options.TimeProvider.GetTimestamp();
        if (!transport.Retries.Allows(_broken, _firstBreak, isOutage: true))
            throw new OrleansMlException(
                Invariant(
                    $"{what}: the stream was interrupted {_broken + 1} times in a row and delivered no new events. Last error: {failure}."
                )
            );
        var delay = transport.Backoff(_broken);
        _broken++;
        options.OnRetry?.Invoke(new RetryNotice(_broken, delay, failure));
        await Task.Delay(delay, options.TimeProvider, cancellationToken);
    }
}
