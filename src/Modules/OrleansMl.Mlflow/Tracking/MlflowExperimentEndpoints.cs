using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Tracking;
using OrleansMl.Core.Tracking.Search;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Tracking;

/// <summary>MLflow's routes for experiments.</summary>
internal static class MlflowExperimentEndpoints
{
    private const int MaxDatasetExperiments = 20;
    private const int MaxDatasets = 1000;

    private static readonly SortKey NewestFirst = new(
        new(SearchFieldKind.Attribute, "experiment_id"),
        IsAscending: false
    );

    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapMlflow(
                "POST experiments/create",
                Permission.Train,
                "Create an experiment",
                CreateAsync
            )
            .Audited("experiment.create", "experiment");
        routes.MapMlflow(
            "GET experiments/get",
            Permission.Read,
            "Get an experiment by ID",
            GetAsync
        );
        routes.MapMlflow(
            "GET experiments/get-by-name",
            Permission.Read,
            "Get an experiment by name",
            GetByNameAsync
        );
        routes.MapMlflow(
            "GET experiments/search",
            Permission.Read,
            "Search experiments",
            SearchAsync
        );
        routes.MapMlflow(
            "POST experiments/search",
            Permission.Read,
            "Search experiments",
            SearchAsync
        );
        routes.MapMlflow(
            "POST experiments/search-datasets",
            Permission.Read,
            "List the datasets that the runs of experiments used",
            ListDatasetsAsync
        );
        routes
            .MapMlflow(
                "POST experiments/update",
                Permission.Train,
                "Rename an experiment",
                RenameAsync
            )
            .Audited("experiment.rename", "experiment");
        routes
            .MapMlflow(
                "POST experiments/delete",
                Permission.Train,
                "Delete an experiment and its runs",
                call => SetDeletedAsync(call, true)
            )
            .Audited("experiment.delete", "experiment");
        routes
            .MapMlflow(
                "POST experiments/restore",
                Permission.Train,
                "Restore a deleted experiment and its runs",
                call => SetDeletedAsync(call, false)
            )
            .Audited("experiment.restore", "experiment");
        routes.MapMlflow(
            "POST experiments/set-experiment-tag",
            Permission.Train,
            "Set an experiment's tag",
            call => SetTagAsync(call, call.Fields.Pair().Value)
        );
        routes.MapMlflow(
            "POST experiments/delete-experiment-tag",
            Permission.Train,
            "Delete an experiment's tag",
            call => SetTagAsync(call, null)
        );
    }

    private static async Task<object?> CreateAsync(MlflowCall call)
    {
        var name = call.Fields.Text("name");
        var location = ArtifactLocation(call.Fields);
        var tags = call.Fields.Pairs("tags");
        var fullName = call.Scope.FullName(name);
        var project = call.Scope.ProjectOf(name);
        AuditTrail.AddDetail(call.Context, "", $"experiment/{fullName}");
        Caller.Require(call.Context, ResourceKind.Experiment, fullName);

        var experiment = await call.Scope.Store.CreateExperimentAsync(
            project,
            fullName,
            location,
            tags,
            call.Aborted
        ) ?? throw NameTaken(name);
        return new { ExperimentId = await call.Scope.DisplayIdAsync(experiment.Id) };
    }

    // The client reads and writes a location of its own choice directly. The silo only stores the text.
    private static string? ArtifactLocation(MlflowFields fields)
    {
        const string Field = "artifact_location";
        if (fields.NonEmptyText(Field) is not { } location)
            return null;

        if (
            location.StartsWith("runs:", StringComparison.Ordinal)
            || location.Contains('#', StringComparison.Ordinal)
        )
            throw TrackingRules.Invalid(
                Field,
                $"\"{location}\"",
                "expected a path or a storage URI such as s3://bucket/path, without a fragment."
            );
        if (location.StartsWith("mlflow-artifacts:", StringComparison.Ordinal))
            throw TrackingRules.Invalid(
                Field,
                $"\"{location}\"",
                "the cluster decides where to store its artifacts. Omit artifact_location."
            );

        // As in MLflow, a relative path is resolved once, so that it does not depend on where each script is started.
        return location.Contains(':', StringComparison.Ordinal)
            ? location
            : Path.GetFullPath(location);
    }

    public static async Task<object?> GetAsync(MlflowCall call) =>
        new { Experiment = await TrackingJson.OfAsync(await FindAsync(call), call.Scope) };

    private static async Task<object?> GetByNameAsync(MlflowCall call)
    {
        var name = call.Fields.Text("experiment_name");
        var scope = call.Scope;
        Caller.Require(call.Context, ResourceKind.Experiment, scope.FullName(name));
        await scope.CatchUpAsync();
        await scope.Store.GetDefaultExperimentAsync(scope.ProjectOf(name), call.Aborted);

        return
            await scope.Store.FindExperimentAsync(scope.FullName(name), call.Aborted)
                is { } experiment
            && scope.MayRead(experiment.Project)
            ? new { Experiment = await TrackingJson.OfAsync(experiment, scope) }
            : throw new NotFoundException($"Could not find experiment with name '{name}'.");
    }

    private static async Task<object?> SearchAsync(MlflowCall call)
    {
        var fields = call.Fields;
        var filter = SearchGrammar.Experiments.ParseFilter(fields.OptionalText("filter"));
        var order = SearchGrammar.Experiments.ParseOrderBy(fields.Texts("order_by"));
        var view = fields.OptionalEnum<LifecycleView>("view_type") ?? LifecycleView.ActiveOnly;
        var offset = fields.Offset();
        var limit = fields.MaxResults(1000, 50_000);

        await call.Scope.CatchUpAsync();
        var page = (await call.Scope.ListExperimentsAsync())
            .Where(experiment =>
                view == LifecycleView.All
                || experiment.IsDeleted == (view == LifecycleView.DeletedOnly)
            )
            .Search(filter, [.. order, NewestFirst], ValueOf)
            .Page(offset, limit);
        List<object> experiments = [];
        foreach (var experiment in page.Items)
            experiments.Add(await TrackingJson.OfAsync(experiment, call.Scope));
        return new { experiments, page.NextPageToken };

        object? ValueOf(Experiment experiment, SearchField field) =>
            field switch
            {
                { Kind: SearchFieldKind.Tag } => experiment.Tags.GetValueOrDefault(field.Key),
                { Key: "name" } => call.Scope.DisplayName(experiment.Name),
                { Key: "creation_time" } => experiment.CreationTime,
                { Key: "last_update_time" } => experiment.LastUpdateTime,
                _ => experiment.Id,
            };
    }

    public static async Task<object?> ListDatasetsAsync(MlflowCall call)
    {
        var ids = call.Fields.Texts("experiment_ids");
        if (ids.Count == 0)
            throw new InvalidInputException(
                "SearchDatasets request must specify at least one experiment_id."
            );
        if (ids.Count > MaxDatasetExperiments)
            throw new InvalidInputException(
                $"SearchDatasets request cannot specify more than {MaxDatasetExperiments} experiment_ids, got {ids.Count}."
            );

        var experiments = await call.Scope.ReadableAsync(ids);
        List<object> summaries = [];
        foreach (
            var dataset in await call.Scope.Store.ListDatasetsAsync(
                [.. experiments.Select(experiment => experiment.Id)],
                MaxDatasets,
                call.Aborted
            )
        )
            summaries.Add(
                new
                {
                    ExperimentId = await call.Scope.DisplayIdAsync(dataset.ExperimentId),
                    dataset.Name,
                    dataset.Digest,
                    dataset.Context,
                }
            );
        return new { DatasetSummaries = summaries };
    }

    private static async Task<object?> RenameAsync(MlflowCall call)
    {
        var name = call.Fields.Text("new_name");
        var experiment = await FindAsync(call);
        if (call.Scope.ProjectOf(name) != experiment.Project)
            throw new InvalidInputException(
                $"Experiment '{experiment.Name}' belongs to project '{experiment.Project}', but renaming it to '{name}' would move it to project '{call.Scope.ProjectOf(name)}'. Experiments cannot move between projects, so the new name must keep the same project prefix."
            );

        AuditTrail.AddDetail(call.Context, $"to {call.Scope.FullName(name)}");
        return await call.Scope.Store.RenameExperimentAsync(
            experiment.Id,
            call.Scope.FullName(name),
            call.Aborted
        )
            ? null
            : throw NameTaken(name);
    }

    private static async Task<object?> SetDeletedAsync(MlflowCall call, bool isDeleted)
    {
        var experiment = await FindAsync(call);
        if (experiment.IsDeleted == isDeleted)
            throw new NotFoundException(
                $"No Experiment with id={call.Fields.Text("experiment_id")} can be {(isDeleted ? "deleted: that experiment is already deleted" : "restored: that experiment has not been deleted")}."
            );

        await call.Scope.Store.SetExperimentDeletedAsync(experiment.Id, isDeleted, call.Aborted);
        return null;
    }

    private static async Task<object?> SetTagAsync(MlflowCall call, string? value)
    {
        var key = call.Fields.Text("key");
        await call.Scope.Store.SetExperimentTagAsync(
            (await FindAsync(call)).Id,
            key,
            value,
            call.Aborted
        );
        return null;
    }

    private static async Task<Experiment> FindAsync(MlflowCall call)
    {
        var experiment = await call.Scope.ExperimentAsync(call.Fields.Text("experiment_id"));
        AuditTrail.AddDetail(call.Context, $"ID {experiment.Id}", $"experiment/{experiment.Name}");
        return experiment;
    }

    private static Gateway.Operations.RequestException NameTaken(string name) =>
        MlflowErrors.AlreadyExists(
            $"Experiment(name={name}) already exists. A deleted experiment keeps its name until it is purged: restore it, or choose another name."
        );
}
