using System.Runtime.CompilerServices;

namespace OrleansMl.Storage.Artifacts;

/// <summary>A part of an object that is uploaded in several requests. Its bytes are valid until the next part is read.</summary>
internal sealed record UploadPart(ArraySegment<byte> Bytes, bool IsLast)
{
    /// <summary>Joins chunks into one or more parts. All but the last have at least <paramref name="minBytes"/>.</summary>
    public static async IAsyncEnumerable<UploadPart> JoinAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> chunks,
        int minBytes,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var part = new MemoryStream();
        await foreach (var chunk in chunks.WithCancellation(cancellationToken))
        {
            if (part.Length >= minBytes && !chunk.IsEmpty)
            {
                yield return new(new(part.GetBuffer(), 0, (int)part.Length), IsLast: false);
                part.SetLength(0);
            }
            await part.WriteAsync(chunk, cancellationToken);
        }
        yield return new(new(part.GetBuffer(), 0, (int)part.Length), IsLast: true);
    }

    public MemoryStream OpenRead() => new(Bytes.Array!, Bytes.Offset, Bytes.Count, writable: false);
}
