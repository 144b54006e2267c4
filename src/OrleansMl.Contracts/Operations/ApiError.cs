namespace OrleansMl.Contracts.Operations;

/// <summary>The body of every HTTP error.</summary>
public sealed record ApiError
{
    /// <summary>A human-readable message: the problem, the expected input and the remedy.</summary>
    public required string Error { get; init; }

    /// <summary>A stable code, see docs/reference/http-api.md.</summary>
    public required string Code { get; init; }

    /// <summary>
    /// A stable identifier that is more specific than the error code. Null unless the error is one that a program can act on.
    /// </summary>
    public string? Reason { get; init; }

    /// <summary>The errors in a training configuration, with their locations; null for other errors.</summary>
    public IReadOnlyList<ApiErrorDetail>? Details { get; init; }

    /// <summary>The trace id in the server's log; for internal errors only.</summary>
    public string? TraceId { get; init; }
}
