using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Mlflow;

/// <summary>Creates the errors whose MLflow code does not follow from an HTTP status; <see cref="MlflowDialect"/> translates all others.</summary>
internal static class MlflowErrors
{
    public static RequestException AlreadyExists(string message) =>
        new(StatusCodes.Status400BadRequest, "RESOURCE_ALREADY_EXISTS", message);

    /// <summary>MLflow's server sends this code with status 500, which its client retries for minutes.</summary>
    public static RequestException InvalidState(string message) =>
        new(StatusCodes.Status400BadRequest, "INVALID_STATE", message);
}
