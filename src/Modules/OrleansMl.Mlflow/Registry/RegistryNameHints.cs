using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>Reports a model's own name to a caller who used its MLflow name on another route.</summary>
internal sealed class RegistryNameHints(IRegistryStore store) : IErrorExplainer
{
    /// <summary>Returns a more helpful error if the route's model is an MLflow name, otherwise the same error.</summary>
    public async Task<Exception> ExplainAsync(HttpContext context, Exception error)
    {
        if (
            context.Request.RouteValues["model"]
                is not string { Length: <= RegistryNames.MaxLength } name
            || name.Any(char.IsControl)
            || !IsAboutName(error, name)
            || (
                error is RequestException { Status: StatusCodes.Status403Forbidden }
                && context.Features.Get<Caller>() is null
            )
        )
            return error;

        try
        {
            var record = await store.FindByNameAsync(
                new TrackingScope(context).FullName(name),
                CancellationToken.None
            );
            return
                record is not null
                && record.Model != name
                && Caller.May(
                    context,
                    Permission.Read | Permission.Predict,
                    ResourceKind.Model,
                    record.Model
                )
                ? new NotFoundException(
                    $"Model not found: '{name}' is a model's name in MLflow. Outside MLflow, use the name '{record.Model}'."
                )
                : error;
        }
        catch (UnavailableException)
        {
            // The original error is still true.
            return error;
        }
    }

    // A valid name's 400 or 403 has another cause.
    private static bool IsAboutName(Exception error, string name) =>
        error is NotFoundException
        || (
            !ResourceName.IsValid(name)
            && error
                is InvalidInputException
                    or RequestException
                    {
                        Status: StatusCodes.Status400BadRequest or StatusCodes.Status403Forbidden
                    }
        );
}
