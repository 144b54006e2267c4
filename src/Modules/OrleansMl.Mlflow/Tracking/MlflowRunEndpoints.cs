using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>MLflow's routes that create, find, update and delete runs.</summary>
internal static class MlflowRunEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMlflow("POST runs/create", Permission.Train, "Create a tracked run", CreateAsync);
        routes.MapMlflow("GET runs/get", Permission.Read, "Get a tracked run", GetAsync);
        routes.MapMlflow("POST runs/search", Permission.Read, "Search tracked runs", SearchAsync);
        routes.MapMlflow(
            "POST runs/update",
            Permission.Train,
            "Change a tracked run's status, end time or name",
            UpdateAsync
        );
        routes
            .MapMlflow("POST runs/delete", Permission.Train, "Delete a tracked run", call =>
                SetDeletedAsync(call, true)
            )
            .Audited("tracked-run.delete", "experiment");
        routes
            .MapMlflow("POST runs/restore", Permission.Train, "Restore a deleted run", call =>
                SetDeletedAsync(call, false)
            )
            .Audited("tracked-run.restore", "experiment");
    }

    private static async Task<object?> CreateAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var tags = TaskTags.Read(call);
        var name = fields.NonEmptyText("run_name");
        var nameTag = tags.LastOrDefault(tag =>
            tag is { Key: TrackingTags.RunName, Value.Length: > 0 }
        ).Value;
        if (name is not null && nameTag is not null && name != nameTag)
            throw new InvalidInputException(
                $"Both 'run_name' argument and '{TrackingTags.RunName}' tag are specified, with the different values '{name}' and '{nameTag}'. Send only one."
            );

        var experiment = await call.Scope.ExperimentAsync(fields.OptionalText("experiment_id"));
        var id = Guid.NewGuid().ToString("N");
        var run = new TrackedRunInfo
        {
            Id = id,
            ExperimentId = experiment.Id,
            Project = experiment.Project,
            Name = name ?? nameTag ?? RunNames.Of(id),
            ArtifactUri = experiment.ArtifactUriOf(id),
            UserId = fields.OptionalText("user_id") ?? "",
            StartTime = fields.OptionalInteger("start_time") ?? call.Now,
        };
        await call.Scope.Store.CreateRunAsync(
            run,
            new RunBatch { Tags = [.. tags.Where(tag => tag.Key != TrackingTags.RunName)] },
            call.Aborted
        );
        return await GetAsync(call, id);
    }

    public static async Task<object?> GetAsync(MlflowCall call) =>
        await GetAsync(call, (await call.Scope.RunAsync(call.RunId())).Id);

    private static async Task<object> GetAsync(MlflowCall call, string id) =>
        await call.Scope.Store.GetRunsAsync([id], call.Aborted) is [var run]
            ? new { Run = await TrackingJson.OfAsync(run, call.Scope) }
            : throw new NotFoundException($"Run with id={id} not found.");

    public static async Task<object?> SearchAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var query = new RunQuery([])
        {
            Filter = SearchGrammar.Runs.ParseFilter(fields.OptionalText("filter")),
            OrderBy = SearchGrammar.Runs.ParseOrderBy(fields.Texts("order_by")),
            View = fields.OptionalEnum<LifecycleView>("run_view_type") ?? LifecycleView.ActiveOnly,
            Offset = fields.Offset(),
            Limit = fields.MaxResults(1000, 50_000),
        };
        await call.Scope.CatchUpAsync();
        var experiments = await call.Scope.ReadableAsync(fields.Texts("experiment_ids"));

        var page = await call.Scope.Store.SearchRunsAsync(
            query with
            {
                ExperimentIds = [.. experiments.Select(experiment => experiment.Id)],
            },
            call.Aborted
        );
        List<object> runs = [];
        foreach (var run in page.Items)
            runs.Add(await TrackingJson.OfAsync(run, call.Scope));
        return new { runs, page.NextPageToken };
    }

    private static async Task<object?> UpdateAsync(MlflowCall call)
    {
        var id = call.RunId();
        var fields = call.Fields;
        var batch = new RunBatch
        {
            Status = fields.OptionalEnum<TrackedRunStatus>("status"),
            EndTime = fields.OptionalInteger("end_time"),
            Tags = fields.NonEmptyText("run_name") is { } name
                ? [new(TrackingTags.RunName, name)]
                : [],
        };
        await call.Scope.RunAsync(id);

        await call.Scope.Store.LogAsync(id, batch, call.Aborted);
        return new
        {
            RunInfo = await TrackingJson.OfAsync(await call.Scope.RunAsync(id), call.Scope),
        };
    }

    private static async Task<object?> SetDeletedAsync(MlflowCall call, bool isDeleted)
    {
        var run = await call.Scope.RunAsync(call.RunId());
        var experiment = await call.Scope.ExperimentAsync(run.ExperimentId);
        AuditTrail.AddDetail(call.Context, $"run {run.Id}", $"experiment/{experiment.Name}");

        await call.Scope.Store.SetRunDeletedAsync(run.Id, isDeleted, call.Aborted);
        return null;
    }
}
