using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>A closed-loop caller's connection. Sends block; reads return the available bytes.</summary>
internal sealed class LoadConnection : IDisposable
{
    private static readonly byte[] HeadEnd = "\r\n\r\n"u8.ToArray();
    private static readonly byte[] ChunksEnd = "0\r\n\r\n"u8.ToArray();

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _request;
    private readonly byte[] _buffer = new byte[1 << 20];
    private long _began;
    private DateTimeOffset _beganAt;
    private int _read;

    public LoadConnection(IPEndPoint server, byte[] request)
    {
        _request = request;
        _socket.Connect(server);
        ArrivalTimes.Enable(Descriptor);
    }

    /// <summary>Latencies until the response was read.</summary>
    public List<float> Microseconds { get; } = new(1 << 16);

    /// <summary>Latencies until the response arrived, excluding scheduling delay.</summary>
    public List<float> Arrivals { get; } = new(1 << 16);

    public int Descriptor => (int)_socket.Handle;

    public void Send()
    {
        _beganAt = TimeProvider.System.GetUtcNow();
        _began = Stopwatch.GetTimestamp();
        _read = 0;
        for (var sent = 0; sent < _request.Length; )
            sent += _socket.Send(_request.AsSpan(sent));
    }

    /// <summary>Reads the available bytes; true once the response is complete.</summary>
    /// <exception cref="InvalidOperationException">The answer is not 200, or the server closed the connection.</exception>
    public bool Receive()
    {
        var count = ArrivalTimes.Receive(Descriptor, _buffer.AsSpan(_read), out var arrived);
        if (count == 0)
            throw new InvalidOperationException("The server closed the connection.");
        _read += count;
        if (!IsWhole(_buffer.AsSpan(0, _read)))
            return false;
        Microseconds.Add((float)Stopwatch.GetElapsedTime(_began).TotalMicroseconds);
        Arrivals.Add((float)(arrived - _beganAt.UtcDateTime).TotalMicroseconds);
        return true;
    }

    public void Dispose() => _socket.Dispose();

    private static bool IsWhole(ReadOnlySpan<byte> answer)
    {
        var head = answer.IndexOf(HeadEnd);
        if (head < 0)
            return false;
        if (!answer.StartsWith("HTTP/1.1 200"u8))
            throw new InvalidOperationException(Encoding.UTF8.GetString(answer));
        var length = answer[..head].IndexOf("Content-Length: "u8);
        if (length < 0)
            return answer.EndsWith(ChunksEnd);
        var digits = answer[(length + 16)..];
        return answer.Length - head - HeadEnd.Length
            >= int.Parse(digits[..digits.IndexOf((byte)'\r')], CultureInfo.InvariantCulture);
    }
}
