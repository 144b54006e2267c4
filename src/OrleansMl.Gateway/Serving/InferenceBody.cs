using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts.Serving;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Serving;

/// <summary>Reads an inference request's body into memory that its tensors then use in place.</summary>
internal static class InferenceBody
{
    private const int InitialBufferSize = 16 * 1024;

    // Array data keeps this alignment even when the GC moves it.
    private const int Alignment = sizeof(ulong);

    /// <summary>Reads and decompresses the whole body.</summary>
    /// <param name="head">The length of the leading JSON. The data after it is aligned to 8 bytes.</param>
    /// <param name="limit">The size limit in bytes, both before and after decompression.</param>
    /// <exception cref="RequestException">The body is too large or has an unsupported encoding.</exception>
    /// <exception cref="OrleansMl.Contracts.InvalidInputException">The body cannot be decompressed.</exception>
    public static ValueTask<ReadOnlyMemory<byte>> ReadAsync(
        HttpContext context,
        int head,
        long limit,
        TensorMemory memory
    )
    {
        var pad = (Alignment - head % Alignment) % Alignment;
        var encoding = context.Request.Headers.ContentEncoding.ToString();
        return
            encoding.Length == 0 || encoding.Equals("identity", StringComparison.OrdinalIgnoreCase)
            ? ReadPlainAsync(context, pad, limit, memory)
            : InflateAsync(context, encoding, pad, limit, memory);
    }

    private static async ValueTask<ReadOnlyMemory<byte>> ReadPlainAsync(
        HttpContext context,
        int pad,
        long limit,
        TensorMemory memory
    )
    {
        var request = context.Request;
        if (request.ContentLength > limit)
            throw TooLarge(limit);
        RequestBodies.LiftServerLimit(context);
        var buffer = memory.Rent(
            pad + (request.ContentLength is { } known ? (int)known : InitialBufferSize)
        );
        var length = 0;
        var reader = request.BodyReader;
        while (true)
        {
            if (!reader.TryRead(out var result))
                result = await reader.ReadAsync(context.RequestAborted);
            var part = result.Buffer;
            if (part.Length > limit - length)
            {
                // Leaving the data unconsumed would drop the connection and lose the response.
                reader.AdvanceTo(part.End);
                throw TooLarge(limit);
            }
            var needed = pad + length + (int)part.Length;
            if (needed > buffer.Length)
            {
                try
                {
                    GatewayLoad.Grow(context, needed * 2L);
                }
                catch (OrleansMl.Contracts.UnavailableException)
                {
                    reader.AdvanceTo(part.End);
                    throw;
                }
                buffer = memory.Grow(buffer, pad + length, needed);
            }
            if (part.IsSingleSegment)
                part.FirstSpan.CopyTo(buffer.AsSpan(pad + length));
            else
                System.Buffers.BuffersExtensions.CopyTo(part, buffer.AsSpan(pad + length));
            length += (int)part.Length;
            reader.AdvanceTo(part.End);
            if (result.IsCompleted)
                return buffer.AsMemory(pad, length);
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>> InflateAsync(
        HttpContext context,
        string encoding,
        int pad,
        long limit,
        TensorMemory memory
    )
    {
        var coding = ContentCoding.Find(encoding) ?? throw ContentCoding.Unsupported(encoding);
        var packed = new TensorMemory();
        try
        {
            var body = await ReadPlainAsync(context, 0, limit, packed);
            // A few kilobytes can expand to megabytes, so leave the shared I/O thread first.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            return Inflate(context, coding, body, pad, limit, memory);
        }
        finally
        {
            packed.Release();
        }
    }

    private static ReadOnlyMemory<byte> Inflate(
        HttpContext context,
        ContentCoding coding,
        ReadOnlyMemory<byte> body,
        int pad,
        long limit,
        TensorMemory memory
    )
    {
        var buffer = memory.Rent(pad + InitialBufferSize);
        var length = 0;
        using var stream = coding.Inflate(body);
        while (true)
        {
            if (pad + length == buffer.Length)
            {
                GatewayLoad.Grow(context, buffer.Length * 2L);
                buffer = memory.Grow(buffer, pad + length, buffer.Length + 1);
            }
            int read;
            try
            {
                read = stream.Read(buffer.AsSpan(pad + length));
            }
            // The input is fully buffered, so any failure means invalid data; zlib reports it as IOException.
            catch (Exception e) when (e is InvalidDataException or IOException)
            {
                throw new OrleansMl.Contracts.InvalidInputException(
                    $"The body is not valid {coding.Name} data. Check that the Content-Encoding header matches the body.",
                    e
                );
            }
            if (read == 0)
                return buffer.AsMemory(pad, length);
            length += read;
            if (length > limit)
                throw RequestException.TooLarge(
                    "The uncompressed body",
                    limit,
                    nameof(GatewayOptions.MaxInferenceBytes)
                );
        }
    }

    private static RequestException TooLarge(long limit) =>
        RequestException.TooLarge("The body", limit, nameof(GatewayOptions.MaxInferenceBytes));
}
