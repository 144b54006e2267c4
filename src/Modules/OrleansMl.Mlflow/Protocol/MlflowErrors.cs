using Microsoft.AspNetCore.Http;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>Creates the errors whose MLflow code does not follow from an HTTP status; <see cref="MlflowDialect"/> translates all others.</summary>
internal static class MlflowErrors
{
    public static RequestException AlreadyExists(string message) =>
        new(StatusCodes.Status400BadRequest, "RESOURCE_ALREADY_EXISTS", message);
}
