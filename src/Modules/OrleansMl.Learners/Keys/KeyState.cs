using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Learners.Detection;
using OrleansMl.Learners.Outliers;
using OrleansMl.Learners.Versions;

namespace OrleansMl.Learners.Keys;

/// <summary>What a learner stores for one key. Not thread-safe.</summary>
internal sealed class KeyState
{
    private const int RecentOfModel = 10;
    private const int RecentOfDetector = 100;
    private const int DetectorBytes = 6_200;
    private const double RemovedPosition = -1;

    // The flags of a detector's event.
    private const int Anomaly = 1;
    private const int WarmingUp = 2;
    private const int Stuck = 3;

    // Per event: position, Unix milliseconds, actual, predicted, and then the shared prediction or lower, upper, score and flags.
    // Numbers instead of objects keep a million keys cheap for the garbage collector.
    private double[] _recent = [];
    private KeyTolerance _tolerance;

    public long Events { get; private set; }

    /// <summary>The summed reduction of the loss, or a detector's number of anomalies.</summary>
    public double Gain { get; private set; }

    /// <summary>When a detector's latest event was published, in UTC ticks; 0 for a model.</summary>
    public long ArrivalTicks { get; private set; }

    /// <summary>The sums of <see cref="MixedEffects"/>.</summary>
    public double[]? Sums { get; set; }

    /// <summary>The <see cref="Learners.Versions.BaseVersion.Id"/> of the version that the sums correct.</summary>
    public int BaseVersionId { get; set; }

    public int Layout { get; set; }

    public KeySamples Samples { get; private set; } = new();

    /// <summary>The sums before the last change of the version, because converting them for a bad version loses precision.</summary>
    public KeyFit? Backup { get; set; }

    public KeyFit Fit =>
        new(
            BaseVersionId,
            Layout,
            Sums!,
            Events,
            Samples.Select(sample => sample.Position).DefaultIfEmpty(-1).Max()
        );

    /// <summary>The sums for a later base version, cached for predictions until the next event. Not stored.</summary>
    public double[]? Preview { get; set; }

    /// <summary>The scored samples, cached instead if they are too few, since the partition's shift may still change.</summary>
    public double[]?[]? PreviewSamples { get; set; }

    public ref KeyTolerance Tolerance => ref _tolerance;

    /// <summary>A bit for each of the partition's first events that the key learned before they could be checked.</summary>
    public byte FirstEvents { get; set; }

    /// <summary>Null unless the events of a model name their time.</summary>
    public KeyTimeline? Timeline { get; set; }

    public SeriesDetector? Detector { get; set; }

    /// <summary>An estimate of the memory in use, including the key's entry in a dictionary.</summary>
    public int Bytes
    {
        get
        {
            var numbers = _recent.Length + (Sums?.Length ?? 0) + (Backup?.Sums.Length ?? 0);
            var bytes = 400 + (sizeof(double) * numbers) + (Detector is null ? 0 : DetectorBytes);
            return bytes + Samples.Bytes + (Timeline is null ? 0 : KeyTimeline.Bytes);
        }
    }

    private int Width => Detector is null ? 5 : 8;

    private int Capacity => Detector is null ? RecentOfModel : RecentOfDetector;

    public static KeyState Read(byte[] bytes)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        var format = (KeyFormat)reader.ReadByte();
        if (format is not (KeyFormat.Plain or KeyFormat.Compact))
            throw new InvalidDataException(
                $"A key's state has format {format:D}, but this release reads formats up to {KeyFormat.Compact:D}."
            );

        var key = new KeyState
        {
            Events = reader.ReadInt64(),
            Gain = reader.ReadDouble(),
            ArrivalTicks = reader.ReadInt64(),
            _recent = format is KeyFormat.Plain ? ReadNumbers(reader) : ReadRecent(reader, bytes),
            Sums = ReadNumbers(reader) is { Length: > 0 } sums ? sums : null,
            Detector = reader.ReadBoolean() ? SeriesDetector.Read(reader) : null,
        };
        if (reader.BaseStream.Position < bytes.Length)
            key.ReadExtension(reader, bytes, format);
        if (reader.BaseStream.Position < bytes.Length)
            key.Timeline = KeyTimeline.Read(reader);
        return key;
    }

    /// <summary>Serializes the key in the format that every silo reads.</summary>
    public byte[] ToBytes()
    {
        using var stream = new MemoryStream(Bytes);
        return ToBytes(KeyFormat.Plain, stream);
    }

    /// <param name="buffer">Is overwritten, so that many keys can share it.</param>
    public byte[] ToBytes(KeyFormat format, MemoryStream buffer)
    {
        buffer.SetLength(0);
        using var writer = new BinaryWriter(buffer, Encoding.UTF8, leaveOpen: true);
        writer.Write((byte)format);
        writer.Write(Events);
        writer.Write(Gain);
        writer.Write(ArrivalTicks);
        var recent = _recent.AsSpan(0, (int)Math.Min(Events, Capacity) * Width);
        if (format is KeyFormat.Plain)
            WriteNumbers(writer, recent);
        else
            WriteRecent(writer, recent);
        WriteNumbers(writer, Sums);
        writer.Write(Detector is not null);
        Detector?.Write(writer);
        if (Sums is not null)
            WriteExtension(writer, format);
        Timeline?.Write(writer);
        return buffer.ToArray();
    }

    /// <summary>Copies a model's key.</summary>
    public KeyState Copy()
    {
        var copy = (KeyState)MemberwiseClone();
        copy._recent = [.. _recent];
        copy.Sums = Sums?.ToArray();
        copy.Samples = Samples.Copy();
        copy.Preview = null;
        copy.PreviewSamples = null;
        return copy;
    }

    /// <summary>Fades the samples like the sums, and adds one unless it is empty or too large.</summary>
    public void AddSample(KeySample sample, double retention)
    {
        if (retention < 1)
            Samples.Fade(retention);
        Samples.Add(sample);
        if (Events > 2 * (Backup?.Events + KeySamples.MaxCount))
            Backup = null;
    }

    public void ForgetLevel(int terms)
    {
        KeySums.ForgetLevel(Sums!, terms);
        Samples = new();
        Backup = null;
    }

    /// <summary>Discards the correction, and keeps the count and the list of events.</summary>
    public void ForgetCorrection()
    {
        Array.Clear(Sums!);
        Samples = new();
        Backup = null;
        Preview = null;
        FirstEvents = 0;
        Gain = 0;
    }

    /// <summary>Counts an event that a model's key has learned.</summary>
    public void Record(
        LoggedEvent logged,
        DateTimeOffset time,
        double actual,
        double predicted,
        double shared,
        double gain
    )
    {
        Gain += gain;
        Append([logged.Position, time.ToUnixTimeMilliseconds(), actual, predicted, shared]);
    }

    /// <summary>Counts an event that the detector has learned.</summary>
    public void Record(LoggedEvent logged, DateTimeOffset time, double actual, Verdict verdict)
    {
        Gain += verdict.IsAnomaly ? 1 : 0;
        ArrivalTicks = Math.Max(ArrivalTicks, logged.PublishedAt.UtcTicks);
        var flags = verdict switch
        {
            { IsStuck: true } => Stuck,
            { IsAnomaly: true } => Anomaly,
            { IsWarmingUp: true } => WarmingUp,
            _ => 0,
        };
        Append([
            logged.Position,
            time.ToUnixTimeMilliseconds(),
            actual,
            verdict.Expected,
            verdict.Lower,
            verdict.Upper,
            verdict.Score,
            flags,
        ]);
    }

    /// <summary>Removes the samples and the history of some events. The sums keep what they have learned.</summary>
    public void Remove(IReadOnlySet<long> positions)
    {
        Samples = Samples.Without(positions);
        for (var at = 0; at < Math.Min(Events, Capacity) * Width; at += Width)
        {
            if (!positions.Contains((long)_recent[at]))
                continue;

            Detector?.Remove((long)_recent[at + 1], _recent[at + 2]);
            Array.Clear(_recent, at, Width);
            _recent[at] = RemovedPosition;
        }
    }

    /// <summary>Lists the most recent events, in the order in which they were learned.</summary>
    public List<KeyEvent> ListRecent()
    {
        List<KeyEvent> events = [];
        for (var index = Math.Max(0, Events - Capacity); index < Events; index++)
        {
            var values = _recent.AsSpan((int)(index % Capacity) * Width, Width);
            if (values[0] is RemovedPosition)
                continue;

            events.Add(
                new()
                {
                    Position = (long)values[0],
                    Time = DateTimeOffset.FromUnixTimeMilliseconds((long)values[1]),
                    Actual = values[2],
                    Predicted = values[3],
                    Shared = Detector is null ? values[4] : null,
                    Anomaly = Detector is null
                        ? null
                        : new()
                        {
                            Lower = values[4],
                            Upper = values[5],
                            Score = values[6],
                            IsAnomaly = values[7] is Anomaly or Stuck,
                            IsStuck = values[7] is Stuck,
                            IsWarmingUp = values[7] is WarmingUp,
                        },
                }
            );
        }
        return events;
    }

    private static double[] ReadNumbers(BinaryReader reader)
    {
        var numbers = new double[reader.ReadUInt16()];
        reader.ReadExactly(MemoryMarshal.AsBytes(numbers.AsSpan()));
        return numbers;
    }

    private static void WriteNumbers(BinaryWriter writer, ReadOnlySpan<double> numbers)
    {
        writer.Write((ushort)numbers.Length);
        writer.Write(MemoryMarshal.AsBytes(numbers));
    }

    private static double[] ReadRecent(BinaryReader reader, byte[] bytes)
    {
        var recent = new double[reader.ReadUInt16()];
        var size = sizeof(double) * reader.ReadByte();
        var records = MemoryMarshal.AsBytes(recent.AsSpan());
        ReadOnlySpan<byte> source = bytes.AsSpan((int)reader.BaseStream.Position);
        for (var at = 0; at < records.Length; at += size)
            DeltaCoding.ReadNumbers(
                records.Slice(at, size),
                records[Math.Max(0, at - size)..at],
                ref source
            );
        reader.BaseStream.Position = bytes.Length - source.Length;
        return recent;
    }

    private void WriteRecent(BinaryWriter writer, ReadOnlySpan<double> recent)
    {
        writer.Write((ushort)recent.Length);
        writer.Write((byte)Width);
        var size = sizeof(double) * Width;
        var records = MemoryMarshal.AsBytes(recent);
        Span<byte> encoded = stackalloc byte[DeltaCoding.MaxGrowth * records.Length];
        var rest = encoded;
        for (var at = 0; at < records.Length; at += size)
            DeltaCoding.WriteNumbers(
                records.Slice(at, size),
                records[Math.Max(0, at - size)..at],
                ref rest
            );
        writer.Write(encoded[..^rest.Length]);
    }

    // A stored key may end before this part.
    private void WriteExtension(BinaryWriter writer, KeyFormat format)
    {
        writer.Write(BaseVersionId);
        writer.Write(Layout);
        writer.Write(FirstEvents);
        _tolerance.Write(writer);
        Samples.Write(writer, format);

        writer.Write(Backup is not null);
        if (Backup is null)
            return;

        writer.Write(Backup.BaseVersionId);
        writer.Write(Backup.Layout);
        WriteNumbers(writer, Backup.Sums);
        writer.Write(Backup.Events);
        writer.Write(Backup.Position);
    }

    private void ReadExtension(BinaryReader reader, byte[] bytes, KeyFormat format)
    {
        BaseVersionId = reader.ReadInt32();
        Layout = reader.ReadInt32();
        FirstEvents = reader.ReadByte();
        _tolerance = KeyTolerance.Read(reader);
        ReadOnlySpan<byte> source = bytes.AsSpan((int)reader.BaseStream.Position);
        Samples = KeySamples.Read(format, ref source);
        reader.BaseStream.Position = bytes.Length - source.Length;
        if (reader.ReadBoolean())
            Backup = new(
                reader.ReadInt32(),
                reader.ReadInt32(),
                ReadNumbers(reader),
                reader.ReadInt64(),
                reader.ReadInt64()
            );
    }

    private void Append(ReadOnlySpan<double> values)
    {
        var at = (int)(Events % Capacity) * Width;
        Events++;
        if (at == _recent.Length)
            Array.Resize(ref _recent, Math.Clamp(5 * at, 2 * Width, Capacity * Width));
        values.CopyTo(_recent.AsSpan(at));
    }
}
