using System.Net;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>The exception thrown when the cluster rejects a call or does not respond.</summary>
public sealed class OrleansMlException : Exception
{
    /// <summary>Creates an exception with an empty message.</summary>
    public OrleansMlException()
        : this("") { }

    /// <summary>Creates an exception for an unreachable cluster.</summary>
    public OrleansMlException(string message)
        : this(null, OrleansMlErrorCodes.Unavailable, message) { }

    /// <summary>Creates an exception for an unreachable cluster, with an inner exception.</summary>
    public OrleansMlException(string message, Exception innerException)
        : this(null, OrleansMlErrorCodes.Unavailable, message, [], innerException) { }

    /// <summary>Creates an exception.</summary>
    public OrleansMlException(
        HttpStatusCode? status,
        string code,
        string message,
        IReadOnlyList<ApiErrorDetail>? details = null,
        Exception? innerException = null
    )
        : base(message, innerException)
    {
        Status = status;
        Code = code;
        Details = details ?? [];
    }

    /// <summary>The HTTP status of the response; null if no endpoint responded.</summary>
    public HttpStatusCode? Status { get; }

    /// <summary>A stable, machine-readable error code; see docs/reference/http-api.md and <see cref="OrleansMlErrorCodes"/>.</summary>
    public string Code { get; }

    /// <summary>A stable identifier more specific than the code, if the gateway provides one; otherwise null.</summary>
    public string? Reason { get; init; }

    /// <summary>The delay that the cluster requested before a retry; null: none.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>How far the call progressed.</summary>
    internal CallFailure Failure { get; init; }

    /// <summary>The location of each error in a training configuration; empty for other errors.</summary>
    public IReadOnlyList<ApiErrorDetail> Details { get; }
}
