using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;

namespace OrleansMl.Gateway.Operations;

/// <summary>Writes responses with the contracts' JSON options, regardless of the host's configuration.</summary>
internal static class JsonResults
{
    public static IResult Of<T>(T value, int status = StatusCodes.Status200OK) =>
        Results.Json(value, ContractsJson.Options, statusCode: status);

    /// <summary>
    /// An endpoint filter that serializes a handler's return value. Map a handler that takes only the context as a <see cref="Delegate"/>, or
    /// the framework treats it as a <see cref="RequestDelegate"/> and discards its result.
    /// </summary>
    public static async ValueTask<object?> FilterAsync(
        EndpointFilterInvocationContext invocation,
        EndpointFilterDelegate next
    )
    {
        var result = await next(invocation);
        return result is null or IResult ? result : Of(result);
    }
}
