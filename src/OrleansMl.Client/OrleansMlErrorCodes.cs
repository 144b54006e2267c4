namespace OrleansMl.Client;

/// <summary>
/// Values of <see cref="OrleansMlException.Code"/> that the client produces or handles. The gateway's other codes are in
/// docs/reference/http-api.md.
/// </summary>
public static class OrleansMlErrorCodes
{
    /// <summary>The named resource does not exist.</summary>
    public const string NotFound = "not_found";

    /// <summary>A version is in use, an expected value is stale, or an ID is taken.</summary>
    public const string Conflict = "conflict";

    /// <summary>Data, a model file or a tensor that can't be used.</summary>
    public const string InvalidInput = "invalid_input";

    /// <summary>A training configuration with errors; the exception's details name them.</summary>
    public const string InvalidConfiguration = "invalid_config";

    /// <summary>A bounded queue is full.</summary>
    public const string Overloaded = "overloaded";

    /// <summary>
    /// A rate limit of the key, model or address was reached. Before throwing, the client waits for <c>Retry-After</c> and retries, unless
    /// the wait would exceed the call's timeout.
    /// </summary>
    public const string RateLimited = "rate_limited";

    /// <summary>The daily or monthly quota of the key or model is exhausted.</summary>
    public const string QuotaExceeded = "quota_exceeded";

    /// <summary>No endpoint could be reached, or the cluster can't serve this now.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>No response arrived in time; a command may have been executed.</summary>
    public const string Timeout = "timeout";

    /// <summary>A task that the client waited for failed or was cancelled.</summary>
    public const string TaskFailed = "task_failed";

    /// <summary>A request in a stream failed; the protocol provides a message, but no code.</summary>
    public const string StreamedError = "streamed_error";

    /// <summary>The response is not from a gateway: another server is listening at the address.</summary>
    public const string UnexpectedAnswer = "unexpected_answer";
}
