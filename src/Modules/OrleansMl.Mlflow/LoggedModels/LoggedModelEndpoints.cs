using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Tracking;
using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.LoggedModels;

/// <summary>MLflow's routes for logged models.</summary>
internal static class LoggedModelEndpoints
{
    private const string One = "logged-models/{id}";

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMlflow(
            "POST logged-models",
            Permission.Train,
            "Create a logged model",
            CreateAsync
        );
        routes.MapMlflow(
            "POST logged-models/search",
            Permission.Read,
            "Search logged models",
            LoggedModelSearch.RunAsync
        );
        routes.MapMlflow($"GET {One}", Permission.Read, "Show a logged model", GetAsync);
        routes.MapMlflow(
            $"PATCH {One}",
            Permission.Train,
            "Set the status of a logged model",
            FinalizeAsync
        );
        routes.MapMlflow($"DELETE {One}", Permission.Train, "Delete a logged model", DeleteAsync);
        routes.MapMlflow(
            $"POST {One}/params",
            Permission.Train,
            "Log parameters of a logged model",
            LogParamsAsync
        );
        routes.MapMlflow(
            $"PATCH {One}/tags",
            Permission.Train,
            "Set tags of a logged model",
            SetTagsAsync
        );
        routes.MapMlflow(
            $"DELETE {One}/tags/{{**key}}",
            Permission.Train,
            "Delete a tag of a logged model",
            DeleteTagAsync
        );
        routes.MapMlflow(
            $"GET {One}/artifacts/directories",
            Permission.Read,
            "List a logged model's files",
            ListFilesAsync
        );
        routes.MapMlflow(
            $"GET {One}/artifacts/files",
            Permission.Read,
            "Download a logged model's file",
            DownloadAsync
        );
    }

    /// <summary>Returns a logged model that the caller may read, and its project.</summary>
    public static async Task<(LoggedModel Model, string Project)> FindAsync(
        MlflowCall call,
        string id,
        bool allowDeleted = false
    ) =>
        await call.Service<ILoggedModelStore>().FindAsync(id, call.Aborted) is { } model
        && (allowDeleted || !model.IsDeleted)
        && await call.Scope.Store.FindExperimentAsync(model.ExperimentId, call.Aborted)
            is { } experiment
        && call.Scope.MayRead(experiment.Project)
            ? (model, experiment.Project)
            : throw new NotFoundException($"Logged model with ID '{id}' not found.");

    private static async Task<object?> CreateAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var experiment = await call.Scope.ExperimentAsync(fields.Text("experiment_id"));
        if (experiment.IsDeleted)
            throw new InvalidInputException(
                $"Experiment {fields.Text("experiment_id")} is deleted. Restore it before logging a model."
            );

        var id = $"m-{Guid.NewGuid():N}";
        var name = ShortText("name") ?? $"model-{id[2..10]}";
        if (name.Any(character => character is '/' or ':' or '.' or '%' or '"' or '\''))
            throw new InvalidInputException(
                $"Invalid model name '{name}': a logged model's name cannot contain any of / : . % \" '"
            );

        var model = new LoggedModel(
            id,
            experiment.Id,
            name,
            experiment.ArtifactUriOf($"models/{id}"),
            call.Now
        )
        {
            ModelType = ShortText("model_type") ?? "",
            SourceRunId = ShortText("source_run_id") ?? "",
        };
        model = WithParams(model, fields) with
        {
            UpdatedAt = model.CreatedAt,
            Tags = model.Tags.With(fields.Pairs("tags")),
        };
        await call.Service<ILoggedModelStore>().AddAsync(model, call.Aborted);
        return new { Model = await LoggedModelJson.OfAsync(call, model, []) };

        string? ShortText(string field)
        {
            TrackingRules.CheckLength(
                fields.OptionalText(field),
                TrackingRules.MaxNameLength,
                field
            );
            return fields.NonEmptyText(field);
        }
    }

    private static async Task<object?> GetAsync(MlflowCall call)
    {
        var (model, project) = await FindAsync(
            call,
            call.RouteValue("id"),
            call.Fields.OptionalBoolean("allow_deleted") == true
        );
        var metrics = await call.Scope.Store.ListModelMetricsAsync(
            project,
            [model.Id],
            call.Aborted
        );
        return new { Model = await LoggedModelJson.OfAsync(call, model, metrics) };
    }

    private static async Task<object?> FinalizeAsync(MlflowCall call)
    {
        var status = LoggedModelJson.ReadStatus(call.Fields);
        await UpdateAsync(call, model => model with { Status = status, UpdatedAt = call.Now });
        return await GetAsync(call);
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        // A logged model cannot be restored, so its files are released. They go first, so that a retry finishes the job.
        var (model, project) = await FindAsync(call, call.RouteValue("id"));
        call.Scope.Require(project);
        await call.Service<ITrackedFiles>()
            .DeleteAsync(FileRoot.OfLoggedModel(model.Id), "", call.Aborted);
        await UpdateAsync(call, each => each with { IsDeleted = true, UpdatedAt = call.Now });
        return null;
    }

    private static async Task<object?> LogParamsAsync(MlflowCall call)
    {
        await UpdateAsync(call, model => WithParams(model, call.Fields));
        return null;
    }

    private static async Task<object?> SetTagsAsync(MlflowCall call)
    {
        await UpdateAsync(call, model =>
            model with
            {
                Tags = model.Tags.With(call.Fields.Pairs("tags")),
            }
        );
        return await GetAsync(call);
    }

    private static async Task<object?> DeleteTagAsync(MlflowCall call)
    {
        var key = call.RouteValue("key") ?? throw call.Fields.Missing("tag_key");
        await UpdateAsync(call, model =>
            model.Tags.ContainsKey(key)
                ? model with
                {
                    Tags = model.Tags.Remove(key),
                }
                : throw new NotFoundException(
                    $"No tag with key '{key}' on logged model '{model.Id}'."
                )
        );
        return null;
    }

    private static async Task<object?> ListFilesAsync(MlflowCall call)
    {
        var (model, _) = await FindAsync(call, call.RouteValue("id"));
        return await new ArtifactReader(call).ListAsync(model.Location, "artifact_directory_path");
    }

    private static async Task<object?> DownloadAsync(MlflowCall call)
    {
        var (model, _) = await FindAsync(call, call.RouteValue("id"));
        var reader = new ArtifactReader(call);
        return await reader.SendAsync(model.Location, reader.RequestedPath("artifact_file_path"));
    }

    private static async Task UpdateAsync(MlflowCall call, Func<LoggedModel, LoggedModel> change)
    {
        var (model, project) = await FindAsync(call, call.RouteValue("id"));
        call.Scope.Require(project);
        await call.Service<ILoggedModelStore>().UpdateAsync(model.Id, change, call.Aborted);
    }

    private static LoggedModel WithParams(LoggedModel model, MlflowFields fields)
    {
        var pairs = fields.Pairs("params");
        var merged = model.Parameters.With(pairs, "params");
        foreach (var (key, value) in model.Parameters.Concat(pairs))
        {
            if (merged[key] != value)
                throw new InvalidInputException(
                    $"Changing param values is not allowed: '{key}' of logged model '{model.Id}' is already '{value}' and cannot be set to '{merged[key]}'. Use a tag for a value that changes."
                );
        }
        return model with { Parameters = merged };
    }
}
