using System.Buffers;
using System.Buffers.Binary;
using System.Collections;
using System.Runtime.InteropServices;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Keys;

/// <summary>
/// A key's latest events, oldest first. They share one buffer, so that an event leaves no object for the garbage collector to promote.
/// The row of a listed sample is valid until the next change. Not thread-safe.
/// </summary>
internal sealed class KeySamples : IReadOnlyCollection<KeySample>
{
    public const int MaxCount = 16;
    private const int MaxRowBytes = 2_048;
    private const int NumberBytes = 40;
    private const int Overhead = sizeof(ushort) + NumberBytes;

    // The buffer grows by this many samples. Its last step exceeds MaxCount, so that a full buffer is not shifted for every event.
    private const int Step = 6;

    // The samples are in the plain format: the row's length, the row, and its numbers.
    private byte[] _buffer = [];
    private int _start;
    private int _end;

    public int Count { get; private set; }

    /// <summary>The size of the buffer.</summary>
    public int Bytes => _buffer.Length;

    public static KeySamples Read(KeyFormat format, ref ReadOnlySpan<byte> source)
    {
        var samples = new KeySamples { Count = source[0] };
        source = source[1..];
        if (format is KeyFormat.Plain)
        {
            for (var i = 0; i < samples.Count; i++)
                samples._end += Overhead + RowLength(source[samples._end..]);
            samples._buffer = source[..samples._end].ToArray();
            source = source[samples._end..];
            return samples;
        }

        samples._end = BinaryPrimitives.ReadUInt16LittleEndian(source);
        samples._buffer = new byte[samples._end];
        source = source[sizeof(ushort)..];
        Span<byte> row = [];
        Span<byte> numbers = [];
        for (var at = 0; at < samples._end; at = samples.After(at))
        {
            source[..sizeof(ushort)].CopyTo(samples._buffer.AsSpan(at));
            source = source[sizeof(ushort)..];
            DeltaCoding.ReadText(samples.RowAt(at).Span, row, ref source);
            DeltaCoding.ReadNumbers(samples.NumberBytesAt(at), numbers, ref source);
            row = samples.RowAt(at).Span;
            numbers = samples.NumberBytesAt(at);
        }
        return samples;
    }

    public void Write(BinaryWriter writer, KeyFormat format)
    {
        writer.Write((byte)Count);
        if (format is KeyFormat.Plain)
        {
            writer.Write(_buffer.AsSpan(_start.._end));
            return;
        }

        writer.Write((ushort)(_end - _start));
        var encoded = ArrayPool<byte>.Shared.Rent(DeltaCoding.MaxGrowth * (_end - _start));
        var target = encoded.AsSpan();
        Span<byte> row = [];
        Span<byte> numbers = [];
        for (var at = _start; at < _end; at = After(at))
        {
            _buffer.AsSpan(at, sizeof(ushort)).CopyTo(target);
            target = target[sizeof(ushort)..];
            DeltaCoding.WriteText(RowAt(at).Span, row, ref target);
            DeltaCoding.WriteNumbers(NumberBytesAt(at), numbers, ref target);
            row = RowAt(at).Span;
            numbers = NumberBytesAt(at);
        }

        writer.Write(encoded.AsSpan(..^target.Length));
        ArrayPool<byte>.Shared.Return(encoded);
    }

    public KeySamples Copy() =>
        new()
        {
            _buffer = _buffer[_start.._end],
            _end = _end - _start,
            Count = Count,
        };

    public KeySamples Without(IReadOnlySet<long> positions)
    {
        var rest = new KeySamples();
        foreach (var sample in this.Where(sample => !positions.Contains(sample.Position)))
            rest.Add(sample);
        return rest;
    }

    /// <summary>Adds a sample unless it is empty or too large. The oldest is dropped in that case too, and if there are too many.</summary>
    public void Add(KeySample sample)
    {
        var isKept = sample.Row.Length is > 0 and <= MaxRowBytes;
        if (Count >= (isKept ? MaxCount : 1))
        {
            _start = After(_start);
            Count--;
        }
        if (!isKept)
            return;

        var size = Overhead + sample.Row.Length;
        if (_end + size > _buffer.Length)
            MakeRoom(size);

        BinaryPrimitives.WriteUInt16LittleEndian(_buffer.AsSpan(_end), (ushort)sample.Row.Length);
        sample.Row.CopyTo(RowAt(_end));
        NumbersAt(_end) = new(
            sample.Position,
            sample.Weight,
            sample.Moment,
            sample.Score,
            sample.BackupScore
        );
        _end += size;
        Count++;
    }

    /// <summary>Multiplies the weights of all samples.</summary>
    public void Fade(double factor)
    {
        for (var at = _start; at < _end; at = After(at))
        {
            ref var numbers = ref NumbersAt(at);
            numbers.Weight *= factor;
            numbers.Moment *= factor;
        }
    }

    /// <summary>Replaces the scores by those of another version. The present ones become the backup's, unless that is kept.</summary>
    public void Rescore(Func<int, double> scoreAt, bool keepsBackup)
    {
        for (int i = 0, at = _start; at < _end; i++, at = After(at))
        {
            ref var numbers = ref NumbersAt(at);
            if (!keepsBackup)
                numbers.BackupScore = numbers.Score;
            numbers.Score = scoreAt(i);
        }
    }

    public IEnumerator<KeySample> GetEnumerator()
    {
        for (var at = _start; at < _end; at = After(at))
        {
            var (position, weight, moment, score, backupScore) = NumbersAt(at);
            yield return new(RowAt(at), position, weight, moment, score, backupScore);
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static int RowLength(ReadOnlySpan<byte> sample) =>
        BinaryPrimitives.ReadUInt16LittleEndian(sample);

    private int After(int at) => at + Overhead + RowLength(_buffer.AsSpan(at));

    private Memory<byte> RowAt(int at) =>
        _buffer.AsMemory(at + sizeof(ushort), RowLength(_buffer.AsSpan(at)));

    private Span<byte> NumberBytesAt(int at) =>
        _buffer.AsSpan(After(at) - NumberBytes, NumberBytes);

    private ref Numbers NumbersAt(int at) => ref MemoryMarshal.AsRef<Numbers>(NumberBytesAt(at));

    // Most keys of a large learner have one event, which gets no spare room.
    private void MakeRoom(int size)
    {
        var kept = _buffer.AsSpan(_start.._end);
        var needed = kept.Length + size;
        var count = Count + 1;
        if (needed > _buffer.Length)
            _buffer = new byte[count == 1 ? needed : needed * ((count / Step) + 1) * Step / count];
        kept.CopyTo(_buffer);
        _start = 0;
        _end = kept.Length;
    }

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private record struct Numbers(
        long Position,
        double Weight,
        double Moment,
        double Score,
        double BackupScore
    );
}
