using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts.Datasets.Sources;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Reads the parts of a multipart body sequentially.</summary>
internal static class MultipartParts
{
    private const int MaxBoundary = 200;

    // The default of 4 KiB takes hundreds of reads per megabyte.
    private const int BufferBytes = 64 << 10;

    /// <summary>Passes each part to a callback that reads its body.</summary>
    /// <exception cref="RequestException">The body is not valid multipart content.</exception>
    public static async Task ReadAsync(
        HttpContext context,
        Func<MultipartSection, ContentDispositionHeaderValue?, Task> read
    )
    {
        try
        {
            var reader = new MultipartReader(
                Boundary(context.Request),
                context.Request.Body,
                BufferBytes
            );
            while (await reader.ReadNextSectionAsync(context.RequestAborted) is { } section)
                await read(section, section.GetContentDispositionHeader());
        }
        catch (Exception e) when (e is InvalidDataException || IsCut(e))
        {
            throw RequestException.Invalid($"The multipart body is malformed: {e.Message}");
        }
    }

    /// <summary>Reads a part into memory.</summary>
    /// <exception cref="RequestException">The part exceeds the body size limit.</exception>
    public static Task<byte[]> ReadSmallAsync(
        MultipartSection section,
        string name,
        GatewayOptions limits,
        CancellationToken cancellationToken
    ) =>
        ReadAsync(
            section,
            name,
            limits.MaxBodyBytes,
            nameof(limits.MaxBodyBytes),
            cancellationToken
        );

    /// <summary>Reads a part into memory, up to the limit that an option sets.</summary>
    /// <exception cref="RequestException">It is larger.</exception>
    public static async Task<byte[]> ReadAsync(
        MultipartSection section,
        string name,
        long limit,
        string option,
        CancellationToken cancellationToken
    )
    {
        await using var buffer = new MemoryStream();
        var piece = new byte[4096];
        int read;
        while ((read = await section.Body.ReadAsync(piece, cancellationToken)) > 0)
        {
            if (buffer.Length + read > limit)
                throw RequestException.TooLarge($"The field '{name}'", limit, option);
            await buffer.WriteAsync(piece.AsMemory(0, read), cancellationToken);
        }
        return buffer.ToArray();
    }

    /// <summary>Returns the file name without folders, for messages and format detection.</summary>
    public static string FileName(ContentDispositionHeaderValue disposition)
    {
        var name = PathOf(disposition);
        var last = name.AsSpan(name.AsSpan().LastIndexOfAny('/', '\\') + 1);
        return last.Length is > 0 and <= 255
            ? last.ToString()
            : throw RequestException.Invalid(
                $"Expected a filename of 1 to 255 characters, got {last.Length}."
            );
    }

    /// <summary>Returns the file name after the <c>name=value</c> folders directly above it.</summary>
    public static string PartitionedName(ContentDispositionHeaderValue disposition)
    {
        var name = FileName(disposition);
        var path = LakePaths.KeepPartitionFolders(PathOf(disposition));
        return path.Length <= LakePaths.MaxPathLength
            ? path
            : throw RequestException.Invalid(
                $"{name}: expected at most {LakePaths.MaxPathLength} characters with its partition folders, got {path.Length}."
            );
    }

    /// <summary>A header's text without its quotes.</summary>
    public static string Unquote(string text) => HeaderUtilities.RemoveQuotes(text).Value ?? "";

    private static string PathOf(ContentDispositionHeaderValue disposition) =>
        Unquote(
            disposition.FileNameStar.HasValue
                ? disposition.FileNameStar.Value!
                : disposition.FileName.Value!
        );

    private static string Boundary(HttpRequest request)
    {
        if (
            !MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            || !type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase)
        )
            throw RequestException.UnsupportedMediaType(request.ContentType, "multipart/form-data");
        var boundary = HeaderUtilities.RemoveQuotes(type.Boundary).Value;
        return boundary is { Length: > 0 and <= MaxBoundary }
            ? boundary
            : throw RequestException.Invalid(
                $"Expected a multipart boundary of 1 to {MaxBoundary} characters in the Content-Type header, got {boundary?.Length ?? 0}."
            );
    }

    // Matches the reader's message for a body that ends mid-part.
    private static bool IsCut(Exception exception) =>
        exception is IOException and not BadHttpRequestException
        && exception.Message.StartsWith(
            "Unexpected end of Stream",
            StringComparison.OrdinalIgnoreCase
        );
}
