using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Artifacts;
using OrleansMl.Gateway;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Mlflow.Protocol;
using OrleansMl.Mlflow.Registry;
using OrleansMl.Services.Projects;

namespace OrleansMl.Mlflow.Artifacts;

/// <summary>MLflow's routes for uploading, listing, downloading and deleting artifacts.</summary>
internal static class ArtifactEndpoints
{
    private const string FileRoute = $"{ArtifactLocator.Route}/{{**path}}";

    public static void Map(IEndpointRouteBuilder routes)
    {
        Map("GET", ArtifactLocator.Route, Permission.Read, "List a folder of artifacts", ListAsync);
        Map("GET", FileRoute, Permission.Read, "Download an artifact", DownloadAsync);
        Map("PUT", FileRoute, Permission.Train, "Upload an artifact", UploadAsync);
        Map("DELETE", FileRoute, Permission.Train, "Delete an artifact or a folder", DeleteAsync);
        Map(
            "GET",
            "/get-artifact",
            Permission.Read,
            "Download a run's artifact",
            DownloadOfRunAsync
        );
        Map(
            "GET",
            "/model-versions/get-artifact",
            Permission.Read,
            "Download a file of a model version",
            DownloadOfVersionAsync
        );
        Map(
            "POST",
            "/api/2.0/mlflow-artifacts/mpu/create/{**path}",
            Permission.Train,
            "Make the client fall back to a single upload",
            RejectMultipart
        );
        Map(
            "POST",
            "/api/2.0/mlflow/upload-artifact",
            Permission.Train,
            "Upload a run's artifact",
            UploadToRunAsync
        );
        routes.MapMlflow(
            "GET artifacts/list",
            Permission.Read,
            "List a run's artifacts",
            ListOfRunAsync
        );

        void Map(
            string method,
            string route,
            Permission permission,
            string summary,
            Func<MlflowCall, Task<object?>> handler
        ) =>
            routes
                .MapMethods(route, [method], context => HandleAsync(context, handler))
                .AsMlflow(permission, summary);
    }

    // Unlike on other routes, a body is a file and not JSON.
    private static async Task HandleAsync(
        HttpContext context,
        Func<MlflowCall, Task<object?>> handler
    )
    {
        var fields = HttpMethods.IsGet(context.Request.Method)
            ? await MlflowFields.ReadAsync(context)
            : default;
        var response = await handler(new MlflowCall(context, fields));
        await (
            response is IResult result
                ? result.ExecuteAsync(context)
                : MlflowJson.WriteAsync(context, response)
        );
    }

    private static async Task<object?> ListAsync(MlflowCall call)
    {
        var reader = new ArtifactReader(call);
        var location = await new ArtifactLocator(call).FindAsync(reader.RequestedPath("path"));
        return new { Files = location is null ? [] : await reader.ListAsync(location, prefix: "") };
    }

    public static async Task<object?> ListOfRunAsync(MlflowCall call) =>
        await new ArtifactReader(call).ListAsync(
            (await call.Scope.RunAsync(call.RunId())).ArtifactUri,
            "path"
        );

    private static async Task<object?> DownloadAsync(MlflowCall call) =>
        await new ArtifactReader(call).SendAsync(await LocateAsync(call));

    private static async Task<object?> DownloadOfRunAsync(MlflowCall call)
    {
        var reader = new ArtifactReader(call);
        var path = reader.RequestedPath("path");
        return await reader.SendAsync((await call.Scope.RunAsync(call.RunId())).ArtifactUri, path);
    }

    private static async Task<object?> DownloadOfVersionAsync(MlflowCall call)
    {
        var reader = new ArtifactReader(call);
        var path = reader.RequestedPath("path");
        var (_, version) = await new RegistryReader(call).RequestedVersionAsync();
        return await reader.SendAsync(RegistryJson.DownloadUri(version), path);
    }

    private static async Task<object?> UploadAsync(MlflowCall call) =>
        await StoreAsync(call, await LocateWritableAsync(call));

    private static async Task<object?> UploadToRunAsync(MlflowCall call)
    {
        var request = call.Context.Request;
        var id = Required("run_uuid");
        var path = Required("path");
        if (!TrackedPath.IsSafe(path))
            throw new InvalidInputException(
                $"Invalid path '{path}': expected a path inside the run's artifacts."
            );
        if (request.ContentLength == 0)
            throw new InvalidInputException(
                "Request must specify data. Send the file as the body."
            );

        var uri = (await call.Scope.RunAsync(id)).ArtifactUri;
        var location = await new ArtifactLocator(call).FindUriAsync(
            uri,
            TrackedPath.Normalize(path)
        )
            ?? throw new InvalidInputException(
                $"The artifacts at '{uri}' are not stored in this cluster. Upload the file with MLflow's client."
            );
        return location.ReadOnlyReason is { } reason
            ? throw new InvalidInputException(reason)
            : await StoreAsync(call, location);

        string Required(string name) =>
            request.Query[name] is [{ Length: > 0 } value]
            && !value.Contains('\0', StringComparison.Ordinal)
                ? value
                : throw new InvalidInputException($"Request must specify {name}.");
    }

    private static async Task<object?> StoreAsync(MlflowCall call, ArtifactLocation location)
    {
        var context = call.Context;
        var spool = call.Service<Spool>();
        var limit = context.Options.MaxUploadBytes;
        if (context.Request.ContentLength > limit)
            throw TooLarge();

        RequestBodies.LiftServerLimit(context);
        spool.RequireSpace(context.Request.ContentLength ?? 0);
        await using var content = new UploadStream(context.Request.Body, spool, limit, TooLarge);
        await call.Service<TrackedFiles>()
            .AttachAsync(location.Project, location.Root, location.Path, content, call.Aborted);
        return null;

        RequestException TooLarge() =>
            RequestException.TooLarge("The artifact", limit, nameof(GatewayOptions.MaxUploadBytes));
    }

    private static async Task<object?> DeleteAsync(MlflowCall call)
    {
        var location = await LocateWritableAsync(call);
        await call.Service<ITrackedFiles>().DeleteAsync(location.Root, location.Path, call.Aborted);
        return null;
    }

    // The client recognizes this by the beginning of the message.
    private static Task<object?> RejectMultipart(MlflowCall call) =>
        throw new InvalidInputException(
            "Multipart upload is not supported for the current artifact repository. Upload the file in one request."
        );

    private static async Task<ArtifactLocation> LocateWritableAsync(MlflowCall call)
    {
        var location = await LocateAsync(call);
        call.Scope.Require(location.Project);
        return location.ReadOnlyReason is { } reason
            ? throw new InvalidInputException(reason)
            : location;
    }

    private static async Task<ArtifactLocation> LocateAsync(MlflowCall call)
    {
        var path = RequestedPath(call.Context);
        return await new ArtifactLocator(call).FindAsync(path)
            ?? throw new NotFoundException(
                $"'{path}' is not inside the artifacts of an existing run or model. Expected a path of the form EXPERIMENT_ID/RUN_ID/artifacts/PATH."
            );
    }

    /// <summary>
    /// Reads the path as it was sent. The server has already resolved <c>..</c> in the routed path, which could lead into another run.
    /// MLflow's client does not escape <c>?</c>, so it is part of the name.
    /// </summary>
    private static string RequestedPath(HttpContext context)
    {
        const string Marker = "/mlflow-artifacts/artifacts";
        var target = context.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        var start = target.IndexOf(Marker, StringComparison.OrdinalIgnoreCase);
        return start < 0
            ? context.Request.RouteValues["path"] as string ?? ""
            : Uri.UnescapeDataString(target[(start + Marker.Length)..]).TrimStart('/');
    }
}
