using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Operations;

/// <summary>Answers in the one JSON form of the contracts, whatever the host configured for its own routes.</summary>
internal static class JsonResults
{
    public static IResult Of<T>(T value, int status = StatusCodes.Status200OK) =>
        Results.Json(value, ContractsJson.Options, statusCode: status);

    /// <summary>
    /// Answers with what a handler returns: the filter of routes whose handlers return plain values. One that takes the context alone is
    /// mapped as a <see cref="Delegate"/>; the framework would take it for a <see cref="RequestDelegate"/> and pass over its answer.
    /// </summary>
    public static async ValueTask<object?> FilterAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        var answer = await next(invocation);
        return answer is null or IResult ? answer : Of(answer);
    }
}
