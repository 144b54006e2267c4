using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Publishing;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Federated.Routes;

/// <summary>Operator endpoints that publish a model's aliases to devices.</summary>
internal static class PublicationEndpoints
{
    private const string FileType = "application/octet-stream";

    public static void Map(IEndpointRouteBuilder routes)
    {
        var models = routes
            .MapGroup("/api/v1/models")
            .InArea("Models")
            .Needs(OperationAccess.ReadModel)
            .OwnerOnly();
        models
            .MapGet("/{model}/devices", ListAsync)
            .WithSummary("List the versions that devices get for a model's aliases")
            .WithName("listModelPublications");
        models
            .MapPut("/{model}/devices/{alias}", PublishAsync)
            .Needs(OperationAccess.PublishToDevices)
            .Audited("model.devices.publish", "model", "model")
            .WithSummary(
                "Publish an alias to all devices of the project, optionally with a staged rollout"
            )
            .WithName("publishModel")
            .Accepts<PublicationRequest>("application/json");
        models
            .MapDelete("/{model}/devices/{alias}", UnpublishAsync)
            .Needs(OperationAccess.PublishToDevices)
            .Audited("model.devices.unpublish", "model", "model")
            .WithSummary("Stop sending an alias's versions to devices")
            .WithName("unpublishModel");
        models
            .MapGet("/{model}/devices/{alias}/file", ExportAsync)
            .WithSummary("Download a published alias's version as a file to bundle with an app")
            .WithName("exportPublishedModel")
            .Produces<Stream>(StatusCodes.Status200OK, FileType);
    }

    private static Task<IReadOnlyList<DevicePublication>> ListAsync(
        string model,
        DevicePublications publications,
        HttpContext context
    ) => publications.ListAsync(QueryReading.Name(model, "model"), context.RequestAborted);

    private static async Task<DevicePublication> PublishAsync(
        string model,
        string alias,
        DevicePublications publications,
        HttpContext context
    )
    {
        var request = await RequestBodies.ReadJsonAsync<PublicationRequest>(context);
        AuditTrail.AddDetail(
            context,
            request.Canary is { } canary
                ? $"{alias}, version {canary} for the fraction {request.Fraction}"
                : alias
        );
        return await publications.PublishAsync(
            QueryReading.Name(model, "model"),
            alias,
            request,
            context.RequestAborted
        );
    }

    private static Task<DevicePublication> UnpublishAsync(
        string model,
        string alias,
        DevicePublications publications,
        HttpContext context
    )
    {
        AuditTrail.AddDetail(context, alias);
        return publications.UnpublishAsync(
            QueryReading.Name(model, "model"),
            alias,
            context.RequestAborted
        );
    }

    private static async Task<IResult> ExportAsync(
        string model,
        string alias,
        DevicePublications publications,
        IArtifactStore store,
        HttpContext context
    )
    {
        var aborted = context.RequestAborted;
        var published = await publications.ResolveAsync(
            QueryReading.Name(model, "model"),
            alias,
            aborted
        );
        var version = published.Stable
            ?? throw new NotFoundException($"The alias '{model}@{alias}' was not found.");
        if (version.Files is null)
            throw new ConflictException(
                version.Error
                    ?? $"{model}@{version.Number} has not been packaged for devices yet. Publish the alias, and try again once 'oml model devices list {model}' no longer shows it as being packaged."
            );

        var files = version.Files.All().ToList();
        var header = SafetensorsHeader.Of(
            files.Select(file =>
                (file.Sha256.Hex, SafetensorsType.U8, (IReadOnlyList<long>)[file.Bytes])
            ),
            new Dictionary<string, string>
            {
                [AliasedModel.FormatKey] = AliasedModel.FileFormat,
                [AliasedModel.ModelKey] = JsonSerializer.Serialize(
                    published.ToModel(version),
                    ContractsJson.Options
                ),
            }
        );
        var spool = new FileStream(
            Path.GetTempFileName(),
            new FileStreamOptions
            {
                Access = FileAccess.ReadWrite,
                Options = FileOptions.Asynchronous | FileOptions.DeleteOnClose,
            }
        );
        context.Response.RegisterForDisposeAsync(spool);
        await spool.WriteAsync(SafetensorsWriter.Header(header), aborted);
        foreach (var file in files)
        {
            await using var content = await store.OpenReadAsync(file.Sha256, range: null, aborted);
            await content.CopyToAsync(spool, aborted);
        }

        // Clients verify a download against its ETag.
        spool.Position = 0;
        var hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(spool, aborted));
        spool.Position = 0;
        return Results.Stream(
            spool,
            FileType,
            $"{model}-{version.Number}.omld",
            entityTag: new EntityTagHeaderValue($"\"{hash}\""),
            enableRangeProcessing: true
        );
    }
}
