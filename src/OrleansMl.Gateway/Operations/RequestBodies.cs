using System.Buffers;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;

namespace OrleansMl.Gateway.Operations;

/// <summary>Reads bodies whole, within a limit, into pooled memory.</summary>
internal static class RequestBodies
{
    private const int InitialBufferSize = 16 * 1024;

    /// <summary>Lifts the server's 30 MB limit, which also counts chunk framing and so cannot enforce ours. The caller must enforce its own limit.</summary>
    public static void LiftServerLimit(HttpContext context)
    {
        var feature = context.Feature<IHttpMaxRequestBodySizeFeature>();
        if (feature is { IsReadOnly: false })
            feature.MaxRequestBodySize = null;
    }

    /// <summary>Reads the body, and checks the <see cref="ListLimits"/>.</summary>
    /// <exception cref="RequestException">413: the body exceeds the limit. 400: a list is too long.</exception>
    public static async ValueTask<PooledBody> ReadAsync(
        HttpContext context,
        long limit,
        string option,
        BodyContent content = BodyContent.Document
    )
    {
        var request = context.Request;
        if (request.ContentLength > limit)
            throw RequestException.TooLarge("The body", limit, option);
        LiftServerLimit(context);
        var capacity = request.ContentLength is { } known ? (int)known + 1 : InitialBufferSize;
        var buffer = ArrayPool<byte>.Shared.Rent(capacity);
        var length = 0;
        try
        {
            while (true)
            {
                if (length == buffer.Length)
                {
                    GatewayLoad.Grow(context, buffer.Length * 2L);
                    buffer = Grow(buffer, length);
                }
                var read = await request.Body.ReadAsync(
                    buffer.AsMemory(length),
                    context.RequestAborted
                );
                if (read == 0)
                    break;
                length += read;
                if (length > limit)
                    throw RequestException.TooLarge("The body", limit, option);
            }

            if (length > ListLimits.MaxItems)
                ListLimits.Check(buffer.AsSpan(0, length), content, context.Options.MaxInstances);
            return new PooledBody(buffer, length);
        }
        catch
        {
            ArrayPool<byte>.Shared.Return(buffer);
            throw;
        }
    }

    /// <summary>Reads a JSON body within the gateway's own limit.</summary>
    /// <exception cref="RequestException">The body has the wrong content type, is too large, or is null.</exception>
    /// <exception cref="JsonException">The JSON is invalid or has an unknown key.</exception>
    public static ValueTask<T> ReadJsonAsync<T>(HttpContext context)
        where T : class => ReadJsonAsync<T>(context, context.Options.MaxBodyBytes);

    /// <summary>Reads a JSON body.</summary>
    /// <param name="limit">The size limit in bytes.</param>
    /// <param name="areOthersPassedOver">Whether to ignore unknown keys, for devices whose apps may be newer than the cluster.</param>
    /// <exception cref="RequestException">The body has the wrong content type, is too large, or is null.</exception>
    /// <exception cref="JsonException">The JSON is invalid or has an unknown key.</exception>
    public static async ValueTask<T> ReadJsonAsync<T>(
        HttpContext context,
        long limit,
        bool areOthersPassedOver = false,
        BodyContent content = BodyContent.Document
    )
        where T : class
    {
        RequireJson(context.Request);
        using var body = await ReadAsync(
            context,
            limit,
            nameof(GatewayOptions.MaxBodyBytes),
            content
        );
        return (
            areOthersPassedOver
                ? JsonSerializer.Deserialize<T>(body.Span, ContractsJson.Options)
                : DocumentJson.Read<T>(body.Span)
        ) ?? throw RequestException.Invalid("The body is null: expected a JSON object.");
    }

    /// <summary>Requires the content type to be JSON or absent.</summary>
    public static void RequireJson(HttpRequest request)
    {
        if (!string.IsNullOrEmpty(request.ContentType) && !IsJson(request.ContentType))
            throw RequestException.UnsupportedMediaType(request.ContentType, "application/json");
    }

    public static bool IsJson(string? contentType) =>
        MediaTypeHeaderValue.TryParse(contentType, out var type)
        && (
            type.MediaType.Equals("application/json", StringComparison.OrdinalIgnoreCase)
            || type.Suffix.Equals("json", StringComparison.OrdinalIgnoreCase)
        );

    private static byte[] Grow(byte[] buffer, int length)
    {
        var larger = ArrayPool<byte>.Shared.Rent(
            (int)Math.Min(Array.MaxLength, buffer.Length * 2L)
        );
        buffer.AsSpan(0, length).CopyTo(larger);
        ArrayPool<byte>.Shared.Return(buffer);
        return larger;
    }
}
