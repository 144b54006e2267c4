using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Gateway.Operations;

/// <summary>Sends an artifact from a verified local file, with its hash as ETag, ranges and conditions.</summary>
internal static class ArtifactDownload
{
    public static async Task<IResult> SendAsync(
        ArtifactId id,
        string? fileName,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        var lease = await artifacts.AcquireAsync(id, context.RequestAborted);
        // The file may not be evicted before the last byte is sent.
        context.Response.RegisterForDispose(lease);
        // The bytes behind a hash never change; those behind an alias may, and then the ETag does.
        context.Response.Headers.CacheControl = "private, no-cache";
        return Results.File(
            lease.Path,
            "application/octet-stream",
            fileName,
            entityTag: new EntityTagHeaderValue($"\"{id.Hex}\""),
            enableRangeProcessing: true
        );
    }

    /// <summary>Sends a file that an existing resource refers to, so that its absence is the store's fault and not the caller's.</summary>
    public static async Task<IResult> SendRequiredAsync(
        ArtifactId id,
        string? fileName,
        ILocalArtifacts artifacts,
        HttpContext context
    )
    {
        try
        {
            return await SendAsync(id, fileName, artifacts, context);
        }
        catch (ArtifactNotFoundException error)
        {
            throw new UnavailableException(
                $"{error.Message} Import the same file again, or restore it from a backup.",
                error
            );
        }
    }
}
