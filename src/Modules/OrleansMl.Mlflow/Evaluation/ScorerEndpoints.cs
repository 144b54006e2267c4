using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking.Evaluation;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Evaluation;

/// <summary>MLflow's routes for registered scorers, which only clients run.</summary>
internal static class ScorerEndpoints
{
    private const string All = "/api/3.0/mlflow/scorers";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMlflow(
            $"POST {All}/register",
            Permission.Train,
            "Register a version of a scorer",
            RegisterAsync
        );
        routes.MapMlflow(
            $"DELETE {All}/delete",
            Permission.Train,
            "Delete a scorer or one of its versions",
            DeleteAsync
        );
        routes.MapMlflow($"GET {All}/get", Permission.Read, "Get a version of a scorer", GetAsync);
        routes.MapMlflow(
            $"GET {All}/list",
            Permission.Read,
            "List an experiment's scorers",
            ListAsync
        );
        routes.MapMlflow(
            $"GET {All}/versions",
            Permission.Read,
            "List a scorer's versions",
            ListVersionsAsync
        );

        // The client requests this whenever it loads a scorer. The cluster has no online scoring, so no scorer has a schedule.
        routes.MapMlflow(
            $"GET {All}/online-configs",
            Permission.Read,
            "List scorers' online schedules, which is always empty",
            _ => Task.FromResult<object?>(new JsonObject { ["configs"] = new JsonArray() })
        );
    }

    private static async Task<object?> RegisterAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var definition = call.Fields.Text("serialized_scorer");
        if (string.IsNullOrWhiteSpace(name))
            throw call.Fields.Missing("name");

        // A client could not list an experiment's scorers if one of them were not JSON.
        call.Fields.Json<JsonObject>("serialized_scorer");
        var (experiment, displayId) = await ExperimentAsync(call);

        var scorer = await Store(call).RegisterAsync(experiment, name, definition, call.Aborted);
        return new
        {
            scorer.Version,
            scorer.ScorerId,
            ExperimentId = displayId,
            scorer.Name,
            SerializedScorer = scorer.Definition,
            CreationTime = scorer.CreatedAt,
        };
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var version = call.Fields.OptionalInteger("version");
        var (experiment, displayId) = await ExperimentAsync(call);
        return await Store(call).DeleteAsync(experiment, name, version, call.Aborted)
            ? null
            : throw NotFound(displayId, name, version);
    }

    private static async Task<object?> GetAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var version = call.Fields.OptionalInteger("version");
        var (experiment, displayId) = await ExperimentAsync(call);
        var scorer = (
            await Store(call).ListVersionsAsync(experiment, name, call.Aborted)
        ).LastOrDefault(each => version is null || each.Version == version);
        return new { Scorer = Json(scorer ?? throw NotFound(displayId, name, version), displayId) };
    }

    private static async Task<object?> ListAsync(MlflowCall call)
    {
        var (experiment, displayId) = await ExperimentAsync(call);
        var scorers = await Store(call).ListLatestAsync(experiment, call.Aborted);
        return new { Scorers = scorers.Select(scorer => Json(scorer, displayId)).ToList() };
    }

    private static async Task<object?> ListVersionsAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var (experiment, displayId) = await ExperimentAsync(call);
        var versions = await Store(call).ListVersionsAsync(experiment, name, call.Aborted);
        return versions.Count > 0
            ? new { Scorers = versions.Select(scorer => Json(scorer, displayId)).ToList() }
            : throw NotFound(displayId, name, null);
    }

    private static IScorerStore Store(MlflowCall call) => call.Service<IScorerStore>();

    private static async Task<(long Id, string DisplayId)> ExperimentAsync(MlflowCall call)
    {
        var experiment = await call.Scope.ExperimentAsync(call.Fields.Text("experiment_id"));
        return experiment.IsDeleted
            ? throw new InvalidInputException(
                $"Experiment {experiment.Id} is deleted. Restore it to use its scorers."
            )
            : (experiment.Id, await call.Scope.DisplayIdAsync(experiment.Id));
    }

    private static NotFoundException NotFound(string experiment, string name, long? version) =>
        new(
            $"Scorer '{name}'{(version is null ? "" : $" version {version}")} not found in experiment {experiment}."
        );

    private static object Json(ScorerVersion scorer, string experimentId) =>
        new
        {
            ExperimentId = experimentId,
            ScorerName = scorer.Name,
            ScorerVersion = scorer.Version,
            SerializedScorer = scorer.Definition,
            CreationTime = scorer.CreatedAt,
            scorer.ScorerId,
        };
}
