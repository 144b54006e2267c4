using Microsoft.AspNetCore.Routing;
using OrleansMl.Gateway.Mlflow.Artifacts;
using OrleansMl.Gateway.Mlflow.LoggedModels;

namespace OrleansMl.Gateway.Mlflow.Registry;

/// <summary>Maps MLflow's routes for artifacts, logged models and the model registry.</summary>
internal static class RegistryEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        ArtifactEndpoints.Map(routes);
        LoggedModelEndpoints.Map(routes);
        RegisteredModelEndpoints.Map(routes);
        ModelVersionEndpoints.Map(routes);
        AliasEndpoints.Map(routes);
    }
}
