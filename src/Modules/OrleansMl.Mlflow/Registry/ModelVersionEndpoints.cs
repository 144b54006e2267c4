using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Comparisons;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>MLflow's routes for model versions.</summary>
internal static class ModelVersionEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        routes
            .MapMlflow(
                "POST model-versions/create",
                Permission.Train,
                "Register a version; serving an ONNX flavor also requires the operator role",
                call => new VersionRegistration(call).RunAsync()
            )
            .Audited("model.register", "model");
        routes.MapMlflow(
            "GET model-versions/get",
            Permission.Read,
            "Show a model version",
            GetAsync
        );
        routes.MapMlflow(
            "GET model-versions/get-download-uri",
            Permission.Read,
            "Show where a version's files are",
            GetDownloadUriAsync
        );
        routes
            .MapMlflow(
                "GET model-versions/search",
                Permission.Read,
                "Search model versions",
                RegistrySearch.VersionsAsync
            )
            .FiltersByProject();
        routes.MapMlflow(
            "PATCH model-versions/update",
            Permission.Train,
            "Describe a model version",
            DescribeAsync
        );
        routes
            .MapMlflow(
                "POST model-versions/transition-stage",
                Permission.Operate,
                "Change a version's stage",
                TransitionAsync
            )
            .Audited("model.stage", "model");
        routes
            .MapMlflow(
                "DELETE model-versions/delete",
                Permission.Operate,
                "Delete a model version",
                DeleteAsync
            )
            .Audited("model.version.delete", "model");
        routes.MapMlflow(
            "POST model-versions/set-tag",
            Permission.Train,
            "Set a tag of a model version",
            SetTagAsync
        );
        routes.MapMlflow(
            "DELETE model-versions/delete-tag",
            Permission.Train,
            "Delete a tag of a model version",
            DeleteTagAsync
        );
        foreach (var method in new[] { "GET", "POST" })
            routes.MapMlflow(
                $"{method} registered-models/get-latest-versions",
                Permission.Read,
                "Show the highest version of each stage",
                GetLatestAsync
            );
    }

    private static async Task<object?> GetAsync(MlflowCall call)
    {
        var (model, version) = await new RegistryReader(call).RequestedVersionAsync();
        return new { ModelVersion = RegistryJson.Of(call, model, version) };
    }

    private static async Task<object?> GetDownloadUriAsync(MlflowCall call)
    {
        var (_, version) = await new RegistryReader(call).RequestedVersionAsync();
        return new { ArtifactUri = RegistryJson.DownloadUri(version) };
    }

    private static async Task<object?> GetLatestAsync(MlflowCall call)
    {
        var stages = call.Fields.Texts("stages").Select(ModelStages.Parse).ToList();
        var reader = new RegistryReader(call);
        var model = await reader.RequestedModelAsync();
        var latest = RegistryJson
            .Latest(await reader.ListVersionsAsync(model))
            .Where(version => stages.Count == 0 || stages.Contains(version.Stage));
        return new
        {
            ModelVersions = latest
                .Reverse()
                .Select(version => RegistryJson.Of(call, model, version))
                .ToList(),
        };
    }

    private static Task<object?> DescribeAsync(MlflowCall call)
    {
        var description = call.Description();
        return ChangeAsync(call, version =>
            version with
            {
                Description = description,
                UpdatedAt = call.Now,
            }
        );
    }

    private static async Task<object?> TransitionAsync(MlflowCall call)
    {
        var stage = ModelStages.Parse(call.Fields.Text("stage"));
        var archivesOthers = call.Fields.OptionalBoolean("archive_existing_versions") == true;
        if (archivesOthers && stage is not (ModelStages.Staging or ModelStages.Production))
            throw new InvalidInputException(
                $"archive_existing_versions requires the stage Staging or Production, got {stage}."
            );

        var reader = new RegistryReader(call);
        var (model, version) = await reader.RequestedVersionAsync();
        // Services outside the cluster load models by this stage.
        if (stage == ModelStages.Production)
            new ServingGate(model.State).RequireApproved(version.Version);

        var others = archivesOthers
            ? (await reader.ListVersionsAsync(model)).FindAll(each =>
                each.Stage == stage && each.Version != version.Version
            )
            : [];
        var changed = await call.Service<IRegistryStore>()
            .UpdateVersionsAsync(
                [version, .. others],
                each =>
                    each with
                    {
                        Stage = each.Version == version.Version ? stage : ModelStages.Archived,
                        UpdatedAt = call.Now,
                    },
                call.Aborted
            );
        await call.TouchAsync(model);
        AuditTrail.AddDetail(
            call.Context,
            $"version {version.Version}: {version.Stage} -> {stage}"
        );
        return new
        {
            ModelVersion = RegistryJson.Of(
                call,
                model,
                changed.First(each => each.Version == version.Version)
            ),
        };
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        var (model, version) = await new RegistryReader(call).RequestedVersionAsync();
        await DeletionEndpoints.ExecuteAsync(
            call.Context,
            new(DeletionKinds.Model, $"{model.Id}@{version.Version}"),
            new()
        );
        await call.TouchAsync(model);
        AuditTrail.AddDetail(call.Context, $"version {version.Version}");
        return null;
    }

    private static async Task<object?> SetTagAsync(MlflowCall call)
    {
        var tags = RegistryWriter.RejectPrompt([call.Fields.Pair()]);
        await ChangeAsync(call, version => version with { Tags = version.Tags.With(tags) });
        return null;
    }

    private static async Task<object?> DeleteTagAsync(MlflowCall call)
    {
        var key = call.Fields.Text("key");
        await ChangeAsync(call, version => version with { Tags = version.Tags.Remove(key) });
        return null;
    }

    private static async Task<object?> ChangeAsync(
        MlflowCall call,
        Func<RegisteredVersionRecord, RegisteredVersionRecord> change
    )
    {
        var (model, version) = await new RegistryReader(call).RequestedVersionAsync();
        return new
        {
            ModelVersion = RegistryJson.Of(call, model, await call.UpdateAsync(version, change)),
        };
    }
}
