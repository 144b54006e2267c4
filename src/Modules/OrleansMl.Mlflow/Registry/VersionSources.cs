using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Mlflow.Artifacts;
using OrleansMl.Mlflow.LoggedModels;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Registry;

/// <summary>Resolves the source of a new version within the cluster's own artifacts. Any other source is only recorded, never read.</summary>
internal sealed class VersionSources(MlflowCall call)
{
    private const string Models = "models:/";
    private const string Runs = "runs:/";

    public async Task<VersionSource> ResolveAsync(string source, string runId, string loggedModelId)
    {
        var isCopy =
            source.StartsWith(Models, StringComparison.Ordinal)
            && source[Models.Length..].Trim('/').IndexOfAny(['/', '@']) >= 0;
        var logged = await FindLoggedAsync(loggedModelId, isCopy);

        // MLflow's server responds to this one mistake with 500 instead of 400, and its REST tests require that status.
        if (
            source.StartsWith("file://", StringComparison.OrdinalIgnoreCase)
            && source["file://".Length..].Split('/')[0] is not ("" or "localhost")
        )
            throw new RequestException(
                StatusCodes.Status500InternalServerError,
                "INTERNAL_ERROR",
                $"Invalid model version source: '{source}' is not a valid remote uri, because a file URI cannot name a host."
            );
        if (LocalPath(source) is { } path)
            await RequireInsideOwnerAsync(source, path, logged?.Location, runId);
        else if (
            TrackedPath.Decode(source) is var decoded
            && (decoded.Any(char.IsControl) || decoded.Split('/', '\\').Contains(".."))
        )
            throw new InvalidInputException(
                $"Invalid model version source: '{source}'. If supplying a source as an http, https, or other URI, do not include '..' or control characters."
            );

        var resolved = source switch
        {
            _ when source.StartsWith(Models, StringComparison.Ordinal) => await OfModelAsync(
                source[Models.Length..].Trim('/')
            ),
            _ when source.StartsWith(Runs, StringComparison.Ordinal) => await OfRunAsync(source),
            _ => await OfUriAsync(source),
        };
        logged = resolved.Logged ?? logged;
        // A version's files never change, so a partial upload would stay partial.
        if (
            !isCopy
            && resolved.Files.Count > 0
            && logged is { Status: not LoggedModelStatus.Ready }
        )
            throw new InvalidInputException(
                $"Logged model '{logged.Id}' may be incomplete: expected the status READY, got {logged.Status.ToString().ToUpperInvariant()}. Wait until log_model has finished, or log the model again. If you uploaded its files yourself, call mlflow.finalize_logged_model(\"{logged.Id}\", \"READY\")."
            );
        return resolved with { Logged = logged };
    }

    private async Task<LoggedModel?> FindLoggedAsync(string id, bool isCopy)
    {
        if (id.Length == 0)
            return null;

        try
        {
            return (await LoggedModelEndpoints.FindAsync(call, id, allowDeleted: true)).Model;
        }
        catch (NotFoundException) when (isCopy)
        {
            // The client repeats the original's logged model, which may be purged or in another project. The original has its own files.
            return null;
        }
    }

    private async Task<VersionSource> OfUriAsync(string uri, string below = "") =>
        new(
            uri,
            await new ArtifactLocator(call).FindUriAsync(uri, below) is { } location
                ? await call.Service<ITrackedFiles>()
                    .ListAllAsync(location.Root, location.Path, call.Aborted)
                : []
        );

    /// <summary>Resolves <c>ID</c>, <c>NAME/VERSION</c>, <c>NAME/STAGE</c> or <c>NAME@ALIAS</c>.</summary>
    private async Task<VersionSource> OfModelAsync(string reference)
    {
        var split = reference.LastIndexOfAny(['/', '@']);
        if (split < 0)
        {
            var (logged, _) = await LoggedModelEndpoints.FindAsync(call, reference);
            return await OfUriAsync(logged.Location) with { Logged = logged };
        }

        var name = reference[..split];
        var selector = reference[(split + 1)..];
        var reader = new RegistryReader(call);
        var model = await reader.FindReadableAsync(name)
            ?? throw RegistryReader.ModelNotFound(name);
        RegisteredVersionRecord version;
        if (reference[split] == '@' || selector == "latest")
            version = await AliasEndpoints.ResolveAsync(reader, model, selector);
        else if (selector.All(char.IsAsciiDigit))
            version = await reader.GetVersionAsync(model, RegistryReader.ParseVersion(selector));
        else
            version = (await reader.ListVersionsAsync(model)).FindLast(each =>
                each.Stage == ModelStages.Parse(selector)
            )
                ?? throw new NotFoundException(
                    $"Registered Model '{name}' has no version in the stage '{selector}'."
                );

        return await OfUriAsync(RegistryJson.DownloadUri(version)) with
        {
            Copied = model.State.IsServable(version.Version)
                ? await call
                    .Context.Grain<IModelGrain>(model.Id)
                    .GetVersionAsync(version.Version, call.Aborted)
                : null,
        };
    }

    /// <summary>Resolves a folder of a run, or else the newest model that the run logged under that name.</summary>
    private async Task<VersionSource> OfRunAsync(string source)
    {
        var parts = source[Runs.Length..].Trim('/').Split('/', 2);
        if (
            await call.Scope.Store.FindRunAsync(parts[0], call.Aborted) is not { } run
            || !call.Scope.MayRead(run.Project)
        )
            return new(source, []);

        var path = TrackedPath.Normalize(parts.ElementAtOrDefault(1));
        if (await OfUriAsync(run.ArtifactUri, path) is { Files.Count: > 0 } folder)
            return folder;

        var logged = (
            await call.Service<ILoggedModelStore>().ListAsync(run.ExperimentId, call.Aborted)
        )
            .Where(model => model.SourceRunId == run.Id && model.Name == path && !model.IsDeleted)
            .MaxBy(model => model.CreatedAt);
        return logged is null
            ? new(source, [])
            : await OfUriAsync(logged.Location) with
            {
                Logged = logged,
            };
    }

    /// <summary>A path on a client's disk is accepted only where the run or logged model itself stores its files.</summary>
    private async Task RequireInsideOwnerAsync(
        string source,
        string path,
        string? ownerUri,
        string runId
    )
    {
        if (
            ownerUri is null
            && await call.Scope.Store.FindRunAsync(runId, call.Aborted) is { } run
            && call.Scope.MayRead(run.Project)
        )
            ownerUri = run.ArtifactUri;

        if (
            ownerUri is null
            || LocalPath(ownerUri) is not { } root
            || !path.StartsWith(root, StringComparison.Ordinal)
        )
            throw new InvalidInputException(
                $"Invalid model version source: '{source}'. To use a local path as a model version source, also pass the ID of a run or logged model. The path must be inside the artifact folder of that run or model. To store the model in the cluster, log it with log_model and register its model_uri."
            );
    }

    /// <summary>Returns the resolved path with a final slash if a URI names a local file, otherwise null. Never touches the disk.</summary>
    private static string? LocalPath(string uri)
    {
        var isFile = uri.StartsWith("file:", StringComparison.OrdinalIgnoreCase);
        // One letter before the colon is a Windows drive.
        if (
            !isFile
            && uri.IndexOf(':', StringComparison.Ordinal) is > 1 and var colon
            && Uri.CheckSchemeName(uri[..colon])
        )
            return null;

        List<string> segments = [];
        foreach (
            var segment in TrackedPath.Decode(isFile ? uri["file:".Length..] : uri).Split('/', '\\')
        )
        {
            if (segment == ".." && segments.Count > 0)
                segments.RemoveAt(segments.Count - 1);
            else if (segment is not ("" or "."))
                segments.Add(segment);
        }
        return $"{string.Join('/', segments)}/";
    }
}
