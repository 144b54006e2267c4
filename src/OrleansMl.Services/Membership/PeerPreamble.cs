using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Orleans.Serialization;

namespace OrleansMl.Services.Membership;

/// <summary>The start of a connection between silos. It mirrors one field of Orleans' internal <c>ConnectionPreamble</c>.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PeerPreamble")]
internal sealed class PeerPreamble
{
    // Orleans' own limit.
    private const int MaxLength = 1024;

    [Id(2)]
    public SiloAddress? Silo { get; init; }

    /// <summary>Reads the preamble without consuming it. Returns null if the input is no preamble.</summary>
    public static async Task<PeerPreamble?> PeekAsync(
        PipeReader input,
        Serializer serializer,
        CancellationToken cancellationToken
    )
    {
        if (await PeekAsync(input, sizeof(int), cancellationToken) is not { } prefix)
            return null;

        var length = BinaryPrimitives.ReadInt32LittleEndian(prefix);
        return
            length is > 0 and <= MaxLength
            && await PeekAsync(input, sizeof(int) + length, cancellationToken) is { } frame
            ? serializer.Deserialize<PeerPreamble>(frame.AsSpan(sizeof(int)))
            : null;
    }

    private static async Task<byte[]?> PeekAsync(
        PipeReader input,
        int count,
        CancellationToken cancellationToken
    )
    {
        var buffer = (await input.ReadAtLeastAsync(count, cancellationToken)).Buffer;
        var bytes = buffer.Length < count ? null : buffer.Slice(0, count).ToArray();
        input.AdvanceTo(buffer.Start);
        return bytes;
    }
}
