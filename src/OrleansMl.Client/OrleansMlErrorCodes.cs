namespace OrleansMl.Client;

/// <summary>
/// Values of <see cref="OrleansMlException.Code"/> that the client produces or handles. The gateway's other codes are in
/// docs/reference/http-api.md.
/// </summary>
public static class OrleansMlErrorCodes
{
    /// <summary>The named resource does not exist.</summary>
    public const string NotFound = "not_found";

    /// <summary>The request conflicts with the current state: a version is still in use, an expected revision is out of date, or an ID is already taken.</summary>
    public const string Conflict = "conflict";

    /// <summary>The request's data, model file or tensor is invalid.</summary>
    public const string InvalidInput = "invalid_input";

    /// <summary>A configuration document, such as a training configuration, has errors, which are listed in the exception's details.</summary>
    public const string InvalidConfiguration = "invalid_config";

    /// <summary>The cluster rejected the request because a queue is full.</summary>
    public const string Overloaded = "overloaded";

    /// <summary>
    /// A rate limit was reached. Limits apply per API key, per model and per caller address. Before it reports this error, the client retries after the delay given in the
    /// <c>Retry-After</c> header. If that delay would exceed the call's timeout, the client throws without waiting.
    /// </summary>
    public const string RateLimited = "rate_limited";

    /// <summary>The daily or monthly quota of the API key or model is exhausted.</summary>
    public const string QuotaExceeded = "quota_exceeded";

    /// <summary>No endpoint could be reached, or the cluster can't serve the request at the moment.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>No response arrived in time, but the cluster may have executed the command anyway.</summary>
    public const string Timeout = "timeout";

    /// <summary>The client was waiting for a task, and that task failed or was cancelled.</summary>
    public const string TaskFailed = "task_failed";

    /// <summary>A request in a gRPC stream failed. The streaming protocol provides an error message but no specific error code.</summary>
    public const string StreamedError = "streamed_error";

    /// <summary>
    /// The client received a response that it cannot use. For example, the server is not an OrleansMl gateway, or a download has the wrong
    /// checksum.
    /// </summary>
    public const string UnexpectedAnswer = "unexpected_answer";
}
