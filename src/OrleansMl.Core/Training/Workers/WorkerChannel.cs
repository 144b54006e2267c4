using System.Buffers.Binary;
using System.Text.Json;

namespace OrleansMl.Core.Training.Workers;

/// <summary>
/// Frames worker protocol messages on a stream. Supports concurrent senders and one receiver. The silo uses the async methods. The worker uses
/// the blocking ones on dedicated threads, so it detects its silo's exit even if its thread pool is starved.
/// </summary>
public sealed class WorkerChannel(Stream stream) : IDisposable
{
    private const int HeaderBytes = sizeof(int);
    private readonly SemaphoreSlim _sending = new(1, 1);
    private readonly byte[] _header = new byte[HeaderBytes];

    /// <summary>Sends a message, blocking until it is written.</summary>
    /// <exception cref="WorkerProtocolException">The message exceeds the frame limit; nothing was sent.</exception>
    public void Send(WorkerMessage message)
    {
        var frame = Encode(message);
        _sending.Wait();
        try
        {
            stream.Write(frame);
            stream.Flush();
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <exception cref="WorkerProtocolException">The message exceeds the frame limit; nothing was sent.</exception>
    public async ValueTask SendAsync(WorkerMessage message, CancellationToken cancellationToken)
    {
        var frame = Encode(message);
        await _sending.WaitAsync(cancellationToken);
        try
        {
            await stream.WriteAsync(frame, cancellationToken);
            await stream.FlushAsync(cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <summary>Blocks for the next message; null when the other side closed between frames.</summary>
    /// <exception cref="WorkerProtocolException">The frame is oversized, truncated or not a known message.</exception>
    public WorkerMessage? Receive()
    {
        var read = stream.ReadAtLeast(_header, HeaderBytes, throwOnEndOfStream: false);
        if (read == 0)
            return null;
        var body = new byte[BodyLength(read)];
        read = stream.ReadAtLeast(body, body.Length, throwOnEndOfStream: false);
        return Decode(body, read);
    }

    /// <summary>Waits for the next message; null when the other side closed between frames.</summary>
    /// <exception cref="WorkerProtocolException">The frame is oversized, truncated or not a known message.</exception>
    public async ValueTask<WorkerMessage?> ReceiveAsync(CancellationToken cancellationToken)
    {
        var read = await stream.ReadAtLeastAsync(
            _header,
            HeaderBytes,
            throwOnEndOfStream: false,
            cancellationToken
        );
        if (read == 0)
            return null;
        var body = new byte[BodyLength(read)];
        read = await stream.ReadAtLeastAsync(
            body,
            body.Length,
            throwOnEndOfStream: false,
            cancellationToken
        );
        return Decode(body, read);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stream.Dispose();
        _sending.Dispose();
    }

    private int BodyLength(int read)
    {
        if (read < HeaderBytes)
            throw new WorkerProtocolException(
                $"The frame's header is truncated: expected {HeaderBytes} bytes, got {read}."
            );
        var length = BinaryPrimitives.ReadInt32LittleEndian(_header);
        return length is > 0 and <= WorkerProtocol.MaxFrameBytes
            ? length
            : throw new WorkerProtocolException(
                $"A frame must have 1 to {WorkerProtocol.MaxFrameBytes} bytes, but its header declares {length}."
            );
    }

    private static byte[] Encode(WorkerMessage message)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(
            message,
            WorkerJsonContext.Default.WorkerMessage
        );
        if (body.Length > WorkerProtocol.MaxFrameBytes)
            throw new WorkerProtocolException(
                $"A worker protocol message can have at most {WorkerProtocol.MaxFrameBytes} bytes, but this {message.GetType().Name} message has {body.Length} bytes."
            );
        var frame = new byte[HeaderBytes + body.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, body.Length);
        body.CopyTo(frame, HeaderBytes);
        return frame;
    }

    private static WorkerMessage Decode(byte[] body, int read)
    {
        if (read < body.Length)
            throw new WorkerProtocolException(
                $"The frame is truncated: expected {body.Length} bytes, got {read}."
            );
        try
        {
            return JsonSerializer.Deserialize(body, WorkerJsonContext.Default.WorkerMessage)
                ?? throw new WorkerProtocolException(
                    "The frame contains the JSON value null; expected a JSON object with a message type."
                );
        }
        catch (Exception e) when (e is JsonException or NotSupportedException)
        {
            throw new WorkerProtocolException(
                $"The frame is not a valid message of protocol version {WorkerProtocol.Version}: {e.Message}",
                e
            );
        }
    }
}
