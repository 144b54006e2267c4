using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;

namespace OrleansMl.Core.Training.Diagnostics.TensorBoard;

/// <summary>Builds a TensorBoard event file: <c>Event</c> messages in TFRecord framing. The field numbers are those of its protocol.</summary>
internal sealed class EventFile
{
    private const uint ChecksumMask = 0xA282EAD8;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly double _start;

    /// <summary>Starts a file for a run that started at this time.</summary>
    public EventFile(DateTimeOffset start)
    {
        _start = start.ToUnixTimeMilliseconds() / 1000.0;
        Write(Event(0, 0).AddString(3, "brain.Event:2"));
    }

    /// <summary>The file's content.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;

    /// <summary>Adds a point of a curve.</summary>
    public void AddScalar(string tag, long step, double seconds, double value) =>
        WriteSummary(
            step,
            seconds,
            new ProtobufMessage().AddString(1, tag).AddFloat(2, (float)value)
        );

    /// <summary>Adds a distribution.</summary>
    public void AddHistogram(string tag, long step, double seconds, Histogram histogram)
    {
        var message = new ProtobufMessage()
            .AddDouble(1, histogram.Minimum)
            .AddDouble(2, histogram.Maximum)
            .AddDouble(3, Math.Round(histogram.Counts.Sum(count => (double)count)))
            .AddDouble(4, histogram.Sum)
            .AddDouble(5, histogram.SumOfSquares);

        var width = ((double)histogram.Maximum - histogram.Minimum) / histogram.Counts.Length;
        foreach (var (bin, count) in histogram.Counts.Index())
            message.AddDouble(6, histogram.Minimum + ((bin + 1) * width)).AddDouble(7, count);
        WriteSummary(step, seconds, new ProtobufMessage().AddString(1, tag).AddMessage(5, message));
    }

    /// <summary>Adds the model's graph.</summary>
    public void AddGraph(IReadOnlyList<GraphNode> nodes)
    {
        var graph = new ProtobufMessage();
        foreach (var node in nodes)
        {
            var message = new ProtobufMessage()
                .AddString(1, ScopedName(node.Name))
                .AddString(2, node.Type);
            foreach (var input in node.Inputs)
                message.AddString(3, ScopedName(input));
            graph.AddMessage(1, message);
        }
        Write(Event(0, 0).AddMessage(4, graph));

        // TensorBoard groups nodes by the path in their names.
        static string ScopedName(string name) => name.Replace('.', '/');
    }

    private ProtobufMessage Event(long step, double seconds) =>
        new ProtobufMessage().AddDouble(1, _start + seconds).AddInteger(2, step);

    private void WriteSummary(long step, double seconds, ProtobufMessage value) =>
        Write(Event(step, seconds).AddMessage(5, new ProtobufMessage().AddMessage(1, value)));

    private void Write(ProtobufMessage message)
    {
        Span<byte> length = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(length, message.Bytes.Length);
        WriteWithChecksum(length);
        WriteWithChecksum(message.Bytes);
    }

    private void WriteWithChecksum(ReadOnlySpan<byte> bytes)
    {
        var crc = uint.MaxValue;
        foreach (var value in bytes)
            crc = BitOperations.Crc32C(crc, value);

        _bytes.Write(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(
            _bytes.GetSpan(sizeof(uint)),
            unchecked(BitOperations.RotateRight(~crc, 15) + ChecksumMask)
        );
        _bytes.Advance(sizeof(uint));
    }
}
