using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway.Operations;
using OrleansMl.Mlflow.Protocol;

namespace OrleansMl.Mlflow.Artifacts;

/// <summary>Lists and sends the files at a location.</summary>
internal sealed class ArtifactReader(MlflowCall call)
{
    /// <summary>Returns the listing of a folder below a root, with paths relative to that root.</summary>
    public async Task<object?> ListAsync(string rootUri, string field)
    {
        var path = RequestedPath(field);
        var location = await new ArtifactLocator(call).FindUriAsync(rootUri, path)
            ?? throw Elsewhere(rootUri);
        return new { RootUri = rootUri, Files = await ListAsync(location, path) };
    }

    public async Task<object[]> ListAsync(ArtifactLocation location, string prefix)
    {
        var entries = location.Generated is { } version
            ? await GeneratedModelFiles.ListAsync(
                version,
                location.Path,
                call.Service<IArtifactStore>(),
                call.Aborted
            )
            : await call.Service<ITrackedFiles>()
                .ListAsync(location.Root, location.Path, call.Aborted);
        return
        [
            .. entries.Select(entry => new
            {
                Path = TrackedPath.Join(prefix, entry.Name),
                IsDir = entry.Bytes is null,
                FileSize = entry.Bytes,
            }),
        ];
    }

    /// <summary>Sends a file below a root.</summary>
    public async Task<IResult> SendAsync(string rootUri, string path) =>
        await SendAsync(
            await new ArtifactLocator(call).FindUriAsync(rootUri, path) ?? throw Elsewhere(rootUri)
        );

    /// <summary>Sends a file as a download. Browsers must not render it, because it could be a page with scripts.</summary>
    public async Task<IResult> SendAsync(ArtifactLocation location)
    {
        var headers = call.Context.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "sandbox; default-src 'none'";
        var name = location.Path.Split('/')[^1];

        if (
            location.Generated is { } generated
            && GeneratedModelFiles.FindText(generated, location.Path) is { } text
        )
            return Results.File(text, "application/octet-stream", name);

        var artifact = location is { Generated: { } version, Path: GeneratedModelFiles.OnnxName }
            ? version.Onnx
            : (
                await call.Service<ITrackedFiles>()
                    .FindAsync(location.Root, location.Path, call.Aborted)
            )?.Artifact
                ?? throw new NotFoundException($"No such artifact: '{location.Path}'.");
        return await ArtifactDownload.SendAsync(
            artifact,
            name,
            call.Service<ILocalArtifacts>(),
            call.Context
        );
    }

    /// <summary>Reads an optional path from the request. MLflow's clients compare the error message literally.</summary>
    public string RequestedPath(string field)
    {
        var path = call.Fields.OptionalText(field) ?? "";
        return TrackedPath.IsSafe(path)
            ? TrackedPath.Normalize(path)
            : throw new InvalidInputException("Invalid path");
    }

    private static NotFoundException Elsewhere(string uri) =>
        new(
            $"The artifacts at '{uri}' are not stored in this cluster, and the cluster does not fetch them. Read them with MLflow's client."
        );
}
