using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using static OrleansMl.Core.Protobuf.ProtobufWriter;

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
        WriteEvent(0, 0, Text(3, "brain.Event:2"));
    }

    /// <summary>The file's content.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes.WrittenMemory;

    /// <summary>Adds a point of a curve.</summary>
    public void AddScalar(string tag, long step, double seconds, double value) =>
        WriteSummary(step, seconds, [.. Text(1, tag), .. Fixed32(2, (float)value)]);

    /// <summary>Adds a distribution.</summary>
    public void AddHistogram(string tag, long step, double seconds, Histogram histogram)
    {
        List<byte> message =
        [
            .. Fixed64(1, histogram.Minimum),
            .. Fixed64(2, histogram.Maximum),
            .. Fixed64(3, Math.Round(histogram.Counts.Sum(count => (double)count))),
            .. Fixed64(4, histogram.Sum),
            .. Fixed64(5, histogram.SumOfSquares),
        ];

        var width = ((double)histogram.Maximum - histogram.Minimum) / histogram.Counts.Length;
        foreach (var (bin, count) in histogram.Counts.Index())
        {
            message.AddRange(Fixed64(6, histogram.Minimum + ((bin + 1) * width)));
            message.AddRange(Fixed64(7, count));
        }
        WriteSummary(step, seconds, [.. Text(1, tag), .. Message(5, [.. message])]);
    }

    /// <summary>Adds the model's graph.</summary>
    public void AddGraph(IReadOnlyList<GraphNode> nodes)
    {
        WriteEvent(0, 0, Message(4, [.. nodes.SelectMany(node => Message(1, Encode(node)))]));

        static byte[] Encode(GraphNode node) =>
            [
                .. Text(1, ScopedName(node.Name)),
                .. Text(2, node.Type),
                .. node.Inputs.SelectMany(input => Text(3, ScopedName(input))),
            ];

        // TensorBoard groups nodes by the path in their names.
        static string ScopedName(string name) => name.Replace('.', '/');
    }

    private void WriteSummary(long step, double seconds, byte[] value) =>
        WriteEvent(step, seconds, Message(5, Message(1, value)));

    private void WriteEvent(long step, double seconds, byte[] content)
    {
        byte[] message = [.. Fixed64(1, _start + seconds), .. Integer(2, step), .. content];
        Span<byte> length = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(length, message.Length);
        WriteWithChecksum(length);
        WriteWithChecksum(message);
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
