namespace OrleansMl.Contracts.Operations;

/// <summary>The body of every HTTP error.</summary>
public sealed record ApiError
{
    /// <summary>A human-readable message that describes the problem, the expected input and the remedy.</summary>
    public required string Error { get; init; }

    /// <summary>A stable error code. The codes are listed in docs/reference/http-api.md.</summary>
    public required string Code { get; init; }

    /// <summary>
    /// A stable identifier of the error's cause, more specific than the error code. Only errors that a program can act on have a reason;
    /// for all other errors, the reason is null.
    /// </summary>
    public string? Reason { get; init; }

    /// <summary>
    /// The errors in an invalid document, such as a training configuration, with their locations. Null if the response is about another
    /// kind of error.
    /// </summary>
    public IReadOnlyList<ApiErrorDetail>? Details { get; init; }

    /// <summary>The trace id under which the error appears in the server's log. Only internal errors have a trace id.</summary>
    public string? TraceId { get; init; }
}
