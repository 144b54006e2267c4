using System.Text;
using System.Text.Unicode;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Tracking;
using OrleansMl.Gateway.Experiments;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Console.Experiments;

/// <summary>Reads a tracked run's models and files, with the access checks of MLflow's API.</summary>
internal sealed class TrackedRunReader(MlflowCall call, TrackedRun run)
{
    public const int MaxModels = 100;
    public const int MaxPreviewBytes = 256 * 1024;

    public TrackedRun Run => run;

    public TrackingScope Scope => call.Scope;

    /// <exception cref="NotFoundException">The run does not exist, or the viewer may not read it.</exception>
    public static async Task<TrackedRunReader> OpenAsync(HttpContext context, string id)
    {
        var call = new MlflowCall(context, default);
        await call.Scope.RunAsync(id);
        return await call.Scope.Store.GetRunsAsync([id], call.Aborted) is [var run]
            ? new TrackedRunReader(call, run)
            : throw new NotFoundException($"Run with id={id} not found.");
    }

    /// <summary>Returns the run's parent; null if it has none that the viewer may read.</summary>
    public async Task<TrackedRunInfo?> FindParentAsync() =>
        run.Tags.FirstOrDefault(tag => tag.Key == TrackingTags.ParentRunId).Value is { } id
        && await Scope.Store.FindRunAsync(id, call.Aborted) is { } parent
        && Scope.MayRead(parent.Project)
            ? parent
            : null;

    /// <summary>Returns the latest logged models that the run used or produced.</summary>
    public async Task<List<(LoggedModel Model, bool IsOutput)>> ListModelsAsync()
    {
        List<(LoggedModel, bool)> models = [];
        foreach (var link in run.Models.DistinctBy(link => link.ModelId).TakeLast(MaxModels))
        {
            if (await FindModelAsync(link.ModelId) is { } model)
                models.Add((model, link.IsOutput));
        }
        return models;
    }

    /// <summary>Returns the model versions that were registered from the run.</summary>
    public async Task<List<RegisteredVersionRecord>> ListVersionsAsync()
    {
        var registry = call.Service<IRegistryStore>();
        var models = (await registry.ListAsync(call.Aborted))
            .Select(model => model.Model)
            .Where(model => Caller.May(call.Context, Permission.Read, ResourceKind.Model, model));
        var versions = await registry.ListVersionsAsync([.. models], call.Aborted);
        return [.. versions.Where(version => version.RunId == run.Info.Id)];
    }

    /// <summary>Returns the URI of the files of the run, or of a logged model if one is named.</summary>
    public async Task<string> RootAsync(string? modelId)
    {
        if (string.IsNullOrEmpty(modelId))
            return run.Info.ArtifactUri;

        return
            run.Models.Any(link => link.ModelId == modelId)
            && await FindModelAsync(modelId) is { } model
            ? model.Location
            : throw new NotFoundException($"Run {run.Info.Id} has no logged model '{modelId}'.");
    }

    /// <summary>Lists a folder; null if the files are not stored in this cluster.</summary>
    public async Task<IReadOnlyList<FolderEntry>?> ListFolderAsync(string root, string folder) =>
        await new ArtifactLocator(call).FindUriAsync(root, folder) is { } location
            ? await call.Service<ITrackedFiles>()
                .ListAsync(location.Root, location.Path, call.Aborted)
            : null;

    /// <summary>Reads a file; null if it is missing, too large or not UTF-8 text.</summary>
    public async Task<string?> ReadTextAsync(string root, string path)
    {
        if (
            await new ArtifactLocator(call).FindUriAsync(root, path) is not { } location
            || await call.Service<ITrackedFiles>()
                .FindAsync(location.Root, location.Path, call.Aborted)
                is not { Bytes: <= MaxPreviewBytes } file
        )
            return null;

        using var lease = await call.Service<ILocalArtifacts>()
            .AcquireAsync(file.Artifact, call.Aborted);
        var bytes = await File.ReadAllBytesAsync(lease.Path, call.Aborted);
        return Utf8.IsValid(bytes) && !bytes.Contains((byte)0)
            ? Encoding.UTF8.GetString(bytes)
            : null;
    }

    public async Task<IResult> SendFileAsync(string? modelId, string path) =>
        await new ArtifactReader(call).SendAsync(
            await RootAsync(modelId),
            TrackedPath.Normalize(path)
        );

    private async Task<LoggedModel?> FindModelAsync(string id) =>
        await call.Service<ILoggedModelStore>().FindAsync(id, call.Aborted)
            is { IsDeleted: false } model
        && await Scope.Store.FindExperimentAsync(model.ExperimentId, call.Aborted) is { } experiment
        && Scope.MayRead(experiment.Project)
            ? model
            : null;
}
