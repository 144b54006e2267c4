using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using static System.FormattableString;

namespace OrleansMl.Client.Federated;

/// <summary>Splits a relayed request's download or upload into chunks that fit in grain messages.</summary>
internal sealed class RelayTransfers(RelayRequest request, CancellationToken cancellationToken)
{
    public const string Received = "OML-Received";

    private const int ChunkBytes = IFederatedClientGrain.MaxChunkBytes;
    private const string NotSatisfiable = "range_not_satisfiable";

    /// <summary>Reads the first chunk at once, so that a rejection still becomes the response's status.</summary>
    /// <param name="read">Reads a number of bytes from an offset.</param>
    public async Task<RelayResponse> DownloadAsync(
        Func<long, int, CancellationToken, Task<FileChunk>> read
    )
    {
        // HTTP lets a server ignore the kinds of range that the SDKs do not send.
        var range =
            RangeHeaderValue.TryParse(request.Header("Range"), out var header)
            && header.Ranges.ToList() is [{ From: not null } only]
                ? only
                : null;
        var start = range?.From ?? 0;
        var limit = Math.Min(range?.To ?? long.MaxValue, long.MaxValue - 1) + 1;
        var first = await read(start, (int)Math.Min(ChunkBytes, limit - start), cancellationToken);
        var end = Math.Min(limit, first.TotalBytes);
        if (range is not null && start >= end)
            return RelayResponse.Error(
                HttpStatusCode.RequestedRangeNotSatisfiable,
                NotSatisfiable,
                Invariant(
                    $"The range starts at {start}, but the file has {first.TotalBytes} bytes."
                )
            );

        var response = new RelayResponse(
            range is null ? HttpStatusCode.OK : HttpStatusCode.PartialContent,
            RelayResponse.BinaryType,
            end - start,
            WriteAsync
        );
        return range is null
            ? response
            : response.With(
                "Content-Range",
                new ContentRangeHeaderValue(start, end - 1, first.TotalBytes)
            );

        async Task WriteAsync(Stream body, CancellationToken token)
        {
            await body.WriteAsync(first.Content, token);
            for (var offset = start + first.Content.Length; offset < end; offset += ChunkBytes)
                await body.WriteAsync(
                    (await read(offset, (int)Math.Min(ChunkBytes, end - offset), token)).Content,
                    token
                );
        }
    }

    public async Task<RelayResponse> UploadAsync(
        IFederatedClientGrain device,
        string task,
        ArtifactId sha256
    )
    {
        var (offset, end, total, isPart) = ReadUploadRange();
        do
        {
            var content = new byte[Math.Min(ChunkBytes, end - offset)];
            if (
                await request.Body.ReadAtLeastAsync(
                    content,
                    content.Length,
                    throwOnEndOfStream: false,
                    cancellationToken
                )
                    is var read
                && read < content.Length
            )
                throw new InvalidInputException(
                    Invariant(
                        $"The request body is incomplete: it ends at byte {offset + read} instead of {end}."
                    )
                );

            var chunk = new UpdatePart
            {
                Sha256 = sha256,
                TotalBytes = total,
                Offset = offset,
                Content = content,
            };
            var upload = await device.SubmitUpdateAsync(task, chunk, cancellationToken);
            if (upload.Round is { } round)
                return RelayResponse.Json(new UpdateResponse { Round = round });

            offset += content.Length;
            if (upload.Received != offset && isPart)
                return RelayResponse
                    .Error(
                        HttpStatusCode.RequestedRangeNotSatisfiable,
                        NotSatisfiable,
                        Invariant(
                            $"{upload.Received} bytes of the update have been received. Resume from that offset."
                        )
                    )
                    .With(Received, upload.Received);
            if (upload.Received != offset || (offset == end && !isPart))
                throw new UnavailableException(
                    "The silo that was receiving the update has failed. Send the update again."
                );
        } while (offset < end);

        return RelayResponse
            .Json(new { received = offset }, HttpStatusCode.Accepted)
            .With(Received, offset);
    }

    /// <exception cref="InvalidInputException">The body is longer than the limit.</exception>
    public async Task<byte[]> ReadAllAsync(int limit)
    {
        using var all = new MemoryStream();
        var buffer = new byte[4 << 10];
        while (await request.Body.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            await all.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            if (all.Length > limit)
                throw new InvalidInputException(
                    Invariant($"Expected a request body of at most {limit} bytes, got more.")
                );
        }
        return all.ToArray();
    }

    private (long Start, long End, long Total, bool IsPart) ReadUploadRange()
    {
        if (request.Header("Content-Range") is { Length: > 0 } text)
            return
                ContentRangeHeaderValue.TryParse(text, out var range)
                && range.Length is > 0 and { } total
                ? (range.From ?? total, range.To + 1 ?? total, total, true)
                : throw new InvalidInputException(
                    $"Content-Range: expected 'bytes FIRST-LAST/TOTAL' or 'bytes */TOTAL', got '{text}'."
                );

        return long.TryParse(
            request.Header("Content-Length"),
            NumberStyles.None,
            CultureInfo.InvariantCulture,
            out var length
        )
            ? (0, length, length, false)
            : throw new InvalidInputException("An update upload requires a Content-Length header.");
    }
}
