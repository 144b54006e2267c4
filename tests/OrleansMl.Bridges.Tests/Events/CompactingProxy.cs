using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace OrleansMl.Bridges.Tests.Events;

/// <summary>Rejects each batch with a keyless record and names these records, as KIP-467 specifies. The mock broker validates none.</summary>
internal sealed class CompactingProxy : IDisposable
{
    public const short Produce = 0;

    /// <summary>The first version with errors per record, and the last with fields of fixed sizes.</summary>
    public const short ProduceVersion = 8;

    private const short InvalidRecord = 87;
    private const int BatchHeaderSize = 61;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public CompactingProxy(IPEndPoint broker)
    {
        _listener.Start();
        _ = AcceptAsync(broker);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _listener.Dispose();

    // It ends with an exception when the listener is closed, and so does each connection.
    private async Task AcceptAsync(IPEndPoint broker)
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptTcpClientAsync(Cancel), broker);
    }

    private static async Task ServeAsync(TcpClient accepted, IPEndPoint address)
    {
        using var client = accepted;
        using var broker = new TcpClient();
        await broker.ConnectAsync(address, Cancel);
        while (true)
        {
            var request = await ReadAsync(client);
            if (Reject(request) is not { } response)
            {
                await WriteAsync(broker, request);
                response = await ReadAsync(broker);
            }
            await WriteAsync(client, response);
        }
    }

    private static async Task<byte[]> ReadAsync(TcpClient from)
    {
        var length = new byte[sizeof(int)];
        await from.GetStream().ReadExactlyAsync(length, Cancel);
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await from.GetStream().ReadExactlyAsync(frame, Cancel);
        return frame;
    }

    private static ValueTask WriteAsync(TcpClient to, byte[] frame) =>
        to.GetStream().WriteAsync((byte[])[.. Int32(frame.Length), .. frame], Cancel);

    /// <summary>Returns the response to a request with keyless records. librdkafka sends one partition's batch per request.</summary>
    private static byte[]? Reject(byte[] request)
    {
        using var reader = new BinaryReader(new MemoryStream(request));
        if (ReadInt16() != Produce)
            return null;

        ReadInt16();
        var correlation = reader.ReadBytes(4);
        var clientIdLength = ReadInt16();

        // The client's ID, an empty transactional ID, acks, the timeout and the number of topics.
        reader.ReadBytes(clientIdLength + 2 + 2 + 4 + 4);
        var topic = reader.ReadBytes(ReadInt16());
        var partitionCountAndIndex = reader.ReadBytes(8);
        var count = BinaryPrimitives.ReadInt32BigEndian(
            reader.ReadBytes(4 + BatchHeaderSize).AsSpan()[^4..]
        );

        int[] keyless =
        [
            .. Enumerable
                .Range(0, count)
                .Where(_ => IsKeyless(reader.ReadBytes(reader.Read7BitEncodedInt() / 2))),
        ];
        byte[] noText = Int16(-1);
        return keyless.Length == 0
            ? null
            :
            [
                .. correlation,
                .. Int32(1),
                .. Int16((short)topic.Length),
                .. topic,
                .. partitionCountAndIndex,
                .. Int16(InvalidRecord),
                // No offset, append time or start offset.
                .. Enumerable.Repeat((byte)0xff, 3 * sizeof(long)),
                .. Int32(keyless.Length),
                .. keyless.SelectMany(index => Int32(index).Concat(noText)),
                .. noText,
                .. Int32(0),
            ];

        short ReadInt16() => BinaryPrimitives.ReadInt16BigEndian(reader.ReadBytes(2));
    }

    // The attributes, the time and the offset precede the key's length. In zigzag encoding, 1 is -1.
    private static bool IsKeyless(byte[] record)
    {
        using var reader = new BinaryReader(new MemoryStream(record));
        reader.ReadByte();
        reader.Read7BitEncodedInt64();
        reader.Read7BitEncodedInt();
        return reader.Read7BitEncodedInt() == 1;
    }

    private static byte[] Int16(short value) =>
        BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));

    private static byte[] Int32(int value) =>
        BitConverter.GetBytes(IPAddress.HostToNetworkOrder(value));
}
