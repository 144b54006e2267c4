using System.Globalization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Stores;

namespace OrleansMl.Mlflow.Artifacts;

/// <summary>Resolves artifact URIs and paths to the runs and models that own them. What the caller may not read is not found.</summary>
internal sealed class ArtifactLocator(MlflowCall call)
{
    public const string Route = "/api/2.0/mlflow-artifacts/artifacts";

    private const string Scheme = "mlflow-artifacts:";
    private const string Versions = "registered-models";
    private const int MaxRootSegments = 16;

    public static string UriOf(string model, int version) =>
        $"{Scheme}/{Versions}/{model}/{version}";

    /// <summary>Resolves a URI; null if it names another server or store. No other place is ever contacted.</summary>
    public async Task<ArtifactLocation?> FindUriAsync(string uri, string below = "") =>
        LocalPath(uri) is { } root && await FindAsync(root) is { } location
            ? location with
            {
                Path = TrackedPath.Join(location.Path, below),
            }
            : null;

    /// <summary>Resolves a path below <see cref="Route"/>.</summary>
    public async Task<ArtifactLocation?> FindAsync(string path)
    {
        var segments = TrackedPath.Normalize(path).Split('/');
        if (
            segments is [Versions, var model, var number, .. var rest]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var version)
        )
            return await FindVersionAsync(model, version, string.Join('/', rest));

        // An experiment may have chosen its own prefix, so a root is recognized by its end: ID/artifacts.
        for (var end = 2; end <= Math.Min(segments.Length, MaxRootSegments); end++)
        {
            if (segments[end - 1] != "artifacts")
                continue;

            var (uri, location) = await FindOwnerAsync(segments[end - 2]);
            if (
                location is not null
                && call.Scope.MayRead(location.Project)
                && LocalPath(uri) == string.Join('/', segments[..end])
            )
                return location with { Path = string.Join('/', segments[end..]) };
        }
        return null;
    }

    private async Task<(string Uri, ArtifactLocation? Location)> FindOwnerAsync(string id)
    {
        var store = call.Scope.Store;
        if (await store.FindRunAsync(id, call.Aborted) is { } run)
            return (
                run.ArtifactUri,
                new(FileRoot.OfRun(id), run.Project, "")
                {
                    ReadOnlyReason = run.IsDeleted
                        ? $"Run {id} is deleted. Restore it first."
                        : null,
                }
            );

        if (
            await call.Service<ILoggedModelStore>().FindAsync(id, call.Aborted) is not { } model
            || await store.FindExperimentAsync(model.ExperimentId, call.Aborted)
                is not { } experiment
        )
            return ("", null);

        return (
            model.Location,
            new(FileRoot.OfLoggedModel(id), experiment.Project, "")
            {
                ReadOnlyReason = model.IsDeleted ? $"Logged model {id} is deleted." : null,
            }
        );
    }

    private async Task<ArtifactLocation?> FindVersionAsync(string model, int version, string path)
    {
        if (
            !ResourceName.IsValid(model)
            || !Caller.May(call.Context, Permission.Read, ResourceKind.Model, model)
        )
            return null;

        var grain = call.Context.Grain<IModelGrain>(model);
        if (
            await grain.GetAsync(call.Aborted) is not { IsPipeline: false } snapshot
            || !snapshot.HasVersion(version)
        )
            return null;

        var root = FileRoot.OfVersion(model, version);
        var isGenerated =
            snapshot.IsServable(version)
            && await call.Service<ITrackedFiles>().FindAsync(root, MlModelFile.Name, call.Aborted)
                is null;
        return new(root, call.Service<IProjects>().OwnerOf(model), path)
        {
            ReadOnlyReason =
                "The files of a registered version cannot change. Register a new version.",
            Generated = isGenerated ? await grain.GetVersionAsync(version, call.Aborted) : null,
        };
    }

    private string? LocalPath(string uri)
    {
        var request = call.Context.Request;
        var server = $"//{request.Host}";
        string[] prefixes =
        [
            $"{Scheme}{server}/",
            $"http:{server}{request.PathBase}{Route}/",
            $"https:{server}{request.PathBase}{Route}/",
            $"{Scheme}///",
            $"{Scheme}/",
        ];
        var prefix = Array.Find(prefixes, each => uri.StartsWith(each, StringComparison.Ordinal));
        return prefix is not null && TrackedPath.IsSafe(uri[prefix.Length..])
            ? TrackedPath.Normalize(uri[prefix.Length..])
            : null;
    }
}
