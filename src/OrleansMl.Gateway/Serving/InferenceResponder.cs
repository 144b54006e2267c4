using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving;

/// <summary>Sends an inference response: JSON, followed by any binary outputs.</summary>
internal static class InferenceResponder
{
    /// <summary>The header that says where the JSON ends and the tensors begin.</summary>
    public const string HeaderLength = "Inference-Header-Content-Length";

    /// <summary>The content type of a response with binary outputs.</summary>
    public const string OctetStream = "application/octet-stream";

    private const string Json = "application/json";

    // Smaller responses do not benefit from compression.
    private const long MinCompressed = 1024;

    // Larger responses are written in chunks, so that a slow reader causes backpressure rather than buffering.
    private const int Piece = 256 * 1024;

    private const int InitialBufferSize = 1024;

    /// <summary>Sends the response and releases its memory.</summary>
    public static Task SendAsync(
        HttpContext context,
        InferenceResponse response,
        ParsedInferenceRequest parsed,
        IReadOnlyList<string> labels
    )
    {
        var json = new PooledBufferWriter(InitialBufferSize);
        List<ReadOnlyMemory<byte>>? binary;
        try
        {
            binary = InferenceResponseWriter.Write(
                json,
                response,
                parsed.Outputs,
                labels,
                parsed.Request.Id,
                parsed.IsOutputBinary
            );
        }
        catch
        {
            json.Dispose();
            response.Release();
            throw;
        }
        var http = context.Response;
        long length = json.Written.Length;
        http.ContentType = binary is null ? Json : OctetStream;
        if (binary is not null)
        {
            http.Headers[HeaderLength] = json.Written.Length.ToString();
            foreach (var part in binary)
                length += part.Length;
        }
        var coding =
            length < MinCompressed
                ? null
                : ContentCoding.Choose(context.Request.Headers.AcceptEncoding);
        if (coding is not null)
            return CompressAsync(context, coding, json, binary, response);
        http.ContentLength = length;
        if (length > Piece)
            return SendPiecesAsync(context, json, binary, response);
        var body = http.BodyWriter;
        body.Write(json.Written.Span);
        foreach (var part in CollectionsMarshal.AsSpan(binary))
            body.Write(part.Span);
        json.Dispose();
        response.Release();
        // The end of the request flushes the body and headers together.
        return Task.CompletedTask;
    }

    private static async Task SendPiecesAsync(
        HttpContext context,
        PooledBufferWriter json,
        IReadOnlyList<ReadOnlyMemory<byte>>? binary,
        InferenceResponse response
    )
    {
        try
        {
            foreach (var part in (IEnumerable<ReadOnlyMemory<byte>>)[json.Written, .. binary ?? []])
            {
                for (var rest = part; rest.Length > 0; rest = rest[Math.Min(Piece, rest.Length)..])
                    await context.Response.BodyWriter.WriteAsync(
                        rest[..Math.Min(Piece, rest.Length)],
                        context.RequestAborted
                    );
            }
        }
        finally
        {
            // The client may disconnect mid-response.
            json.Dispose();
            response.Release();
        }
    }

    private static async Task CompressAsync(
        HttpContext context,
        ContentCoding coding,
        PooledBufferWriter json,
        IReadOnlyList<ReadOnlyMemory<byte>>? binary,
        InferenceResponse response
    )
    {
        context.Response.Headers.ContentEncoding = coding.Name;
        context.Response.Headers.Vary = "Accept-Encoding";
        try
        {
            await using var stream = coding.Compress(context.Response.Body);
            await stream.WriteAsync(json.Written, context.RequestAborted);
            foreach (var part in binary ?? [])
                await stream.WriteAsync(part, context.RequestAborted);
        }
        finally
        {
            json.Dispose();
            response.Release();
        }
    }
}
