using System.Net;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Client;

/// <summary>The exception thrown when the cluster rejects a call or does not respond.</summary>
public sealed class OrleansMlException : Exception
{
    private const string InvalidEncoding = "invalid_encoding";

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

    /// <summary>The message that describes the error.</summary>
    public override string Message =>
        Reason is InvalidEncoding
            ? $"{ClusterMessage} In .NET, the option is {nameof(TableOptions)}.{nameof(TableOptions.Encoding)}."
            : ClusterMessage;

    /// <summary>The message without advice that is specific to .NET.</summary>
    internal string ClusterMessage => base.Message;

    /// <summary>The HTTP status of the response, or null if no endpoint responded.</summary>
    public HttpStatusCode? Status { get; }

    /// <summary>A stable, machine-readable error code. For the list of error codes, see docs/reference/http-api.md and <see cref="OrleansMlErrorCodes"/>.</summary>
    public string Code { get; }

    /// <summary>
    /// A stable identifier of the error's cause, more specific than <see cref="Code"/>. The reason is null if the gateway did not send one.
    /// </summary>
    public string? Reason { get; init; }

    /// <summary>The delay that the cluster requested before a retry, or null if the cluster requested no delay.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>How far the call progressed.</summary>
    internal CallFailure Failure { get; init; }

    /// <summary>The location of each error in an invalid configuration document. The list is empty for other kinds of failure.</summary>
    public IReadOnlyList<ApiErrorDetail> Details { get; }
}
