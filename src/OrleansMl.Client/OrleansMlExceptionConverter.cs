using System.Runtime.ExceptionServices;
using Orleans;

namespace OrleansMl.Client;

/// <summary>Sends only the message of the inner exception, which often comes from a library that Orleans cannot serialize.</summary>
[RegisterConverter]
internal sealed class OrleansMlExceptionConverter
    : IConverter<OrleansMlException, OrleansMlExceptionSurrogate>
{
    public OrleansMlExceptionSurrogate ConvertToSurrogate(in OrleansMlException value) =>
        new(
            value.Status,
            value.Code,
            value.ClusterMessage,
            [.. value.Details],
            value.Reason,
            value.RetryAfter,
            value.InnerException?.Message,
            value.StackTrace
        );

    public OrleansMlException ConvertFromSurrogate(in OrleansMlExceptionSurrogate surrogate)
    {
        var cause = surrogate.Cause is { } message ? new InvalidOperationException(message) : null;
        var error = new OrleansMlException(
            surrogate.Status,
            surrogate.Code,
            surrogate.Message,
            surrogate.Details,
            cause
        )
        {
            Reason = surrogate.Reason,
            RetryAfter = surrogate.RetryAfter,
        };
        if (surrogate.StackTrace is { } trace)
            ExceptionDispatchInfo.SetRemoteStackTrace(error, trace);
        return error;
    }
}
