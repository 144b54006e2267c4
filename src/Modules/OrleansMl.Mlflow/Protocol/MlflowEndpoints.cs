using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.Evaluation;
using OrleansMl.Mlflow.GraphQl;
using OrleansMl.Mlflow.LoggedModels;
using OrleansMl.Mlflow.Registry;
using OrleansMl.Mlflow.Tracking;

namespace OrleansMl.Mlflow.Protocol;

/// <summary>Maps all routes of MLflow's API.</summary>
internal static class MlflowEndpoints
{
    /// <summary>Every route is below one of these paths.</summary>
    private static readonly PathString[] Roots =
    [
        "/api/2.0",
        "/api/3.0",
        "/get-artifact",
        "/graphql",
        "/model-versions",
    ];

    /// <summary>Whether a request may need one of the routes.</summary>
    public static bool IsForMlflow(HttpRequest request)
    {
        foreach (var root in Roots)
        {
            if (request.Path.StartsWithSegments(root, StringComparison.OrdinalIgnoreCase))
                return true;
        }
        return false;
    }

    public static void Map(IEndpointRouteBuilder routes)
    {
        MlflowExperimentEndpoints.Map(routes);
        MlflowRunEndpoints.Map(routes);
        MlflowLoggingEndpoints.Map(routes);
        MlflowMetricEndpoints.Map(routes);
        EvaluationDatasetEndpoints.Map(routes);
        ScorerEndpoints.Map(routes);
        GraphQlEndpoint.Map(routes);
        ArtifactEndpoints.Map(routes);
        LoggedModelEndpoints.Map(routes);
        RegisteredModelEndpoints.Map(routes);
        ModelVersionEndpoints.Map(routes);
        AliasEndpoints.Map(routes);
    }
}
