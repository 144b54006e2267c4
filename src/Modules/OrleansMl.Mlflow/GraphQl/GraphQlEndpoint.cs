using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.GraphQl;

/// <summary>MLflow's GraphQL route, through which its web UI reads runs. It changes nothing, even in operations that are called mutations.</summary>
internal static class GraphQlEndpoint
{
    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapPost("/graphql", HandleAsync)
            .AsMlflow(
                Permission.Read,
                "Read experiments, runs and model versions with MLflow's GraphQL queries"
            );

    private static async Task HandleAsync(HttpContext context)
    {
        var fields = await MlflowFields.ReadAsync(context);
        var query = fields.Text("query");
        var variables = fields.Has("variables")
            ? JsonObject.Create(fields.Child("variables").Json)!
            : [];

        // GraphQL reports a failed query in the body of a successful response.
        var response = new JsonObject { ["data"] = null, ["errors"] = null };
        try
        {
            response["data"] = await new GraphQlExecutor(context).RunAsync(
                GraphQlQuery.Read(query, variables)
            );
        }
        catch (Exception error) when (error is InvalidInputException or NotFoundException)
        {
            response["errors"] = new JsonArray(error.Message);
        }

        await MlflowJson.WriteAsync(context, response);
    }
}
