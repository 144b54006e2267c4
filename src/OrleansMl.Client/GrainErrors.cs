using System.Net;
using Orleans.Runtime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Client;

/// <summary>Gives the error of a grain call the status and code that the gateway would return.</summary>
internal static class GrainErrors
{
    public static OrleansMlException Describe(Exception exception)
    {
        // No cluster token could be obtained.
        if (exception is OrleansMlException known)
            return known;

        var details = (exception as InvalidInputException)?.Details;
        var (status, code) = exception switch
        {
            _ when details is not null => (
                HttpStatusCode.BadRequest,
                OrleansMlErrorCodes.InvalidConfiguration
            ),
            InvalidInputException => (HttpStatusCode.BadRequest, OrleansMlErrorCodes.InvalidInput),
            NotFoundException => (HttpStatusCode.NotFound, OrleansMlErrorCodes.NotFound),
            ConflictException or StaleAttemptException => (
                HttpStatusCode.Conflict,
                OrleansMlErrorCodes.Conflict
            ),
            OverloadedException => (HttpStatusCode.TooManyRequests, OrleansMlErrorCodes.Overloaded),
            AccessRefusedException => (HttpStatusCode.Forbidden, "forbidden"),
            TimeoutException => (HttpStatusCode.ServiceUnavailable, OrleansMlErrorCodes.Timeout),
            UnavailableException or OrleansException => (
                HttpStatusCode.ServiceUnavailable,
                OrleansMlErrorCodes.Unavailable
            ),
            _ => (HttpStatusCode.InternalServerError, "internal"),
        };
        return new OrleansMlException(status, code, exception.Message, details, exception)
        {
            Failure = exception is TimeoutException or OrleansException
                ? CallFailure.Lost
                : GatewayFailure.FailureOf(status),
        };
    }
}
