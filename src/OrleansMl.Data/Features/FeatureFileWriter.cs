using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using OrleansMl.Contracts;
using OrleansMl.Core.Features;
using OrleansMl.Data.Datasets;

namespace OrleansMl.Data.Features;

/// <summary>Buffers events by partition, then sorts the partitions, several in parallel. The same events in the same order produce the same file.</summary>
internal sealed class FeatureFileWriter : IFeatureFileWriter
{
    // Small enough for a partition's events and sort order to fit in the CPU cache.
    private const int PartEvents = 32_768;
    private const int MaxBits = 12;
    private const int ChunkSize = 64 << 10;

    // Linux caches writes of this size in huge pages, so readers of the mapped file take far fewer page faults.
    private const int LargePage = 2 << 20;

    private readonly FeatureLayout _layout;
    private readonly bool _byContent;
    private readonly ImportDirectory _folder;
    private readonly int _bits;
    private readonly Part[] _parts;
    private SafeFileHandle? _spill;
    private long _spilled;
    private readonly long _memory;
    private long _held;

    /// <param name="events">The approximate number of events.</param>
    /// <param name="byContent">See <see cref="FeatureEvents"/>.</param>
    /// <param name="scratch">The directory in which to create a temporary folder.</param>
    /// <param name="memory">The bytes that all partitions together may buffer before spilling to disk.</param>
    public FeatureFileWriter(
        FeatureLayout layout,
        long events,
        bool byContent,
        string scratch,
        long memory = 512L << 20
    )
    {
        _layout = layout;
        _byContent = byContent;
        _memory = memory;
        _folder = new ImportDirectory(scratch);
        _bits = Math.Clamp(
            BitOperations.Log2((ulong)Math.Max(1, events / PartEvents)) + 1,
            0,
            MaxBits
        );
        _parts = [.. Enumerable.Range(0, 1 << _bits).Select(_ => new Part())];
    }

    public string FilePath => Path.Combine(_folder.Path, "features");

    public FeatureFileMetadata? Facts { get; private set; }

    public void Dispose()
    {
        _spill?.Dispose();
        _folder.Dispose();
    }

    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var hash = FeatureEvents.HashOf(key);
        var part = _parts[FeatureFiles.PartOf(hash, _bits)];
        var size = FeatureEvents.RecordSize(key.Length, content.Length);
        if (part.Open.Length - part.Filled < size)
        {
            Close(part);
            part.Open = new byte[
                Math.Max(size, part.Chunks.Count == 0 ? ChunkSize / 16 : ChunkSize)
            ];
            _held += part.Open.Length;
        }
        FeatureEvents.WriteRecord(hash, key, content, part.Open.AsSpan(part.Filled, size));
        part.Filled += size;
    }

    public FeatureFileMetadata Write(CancellationToken stop)
    {
        using var file = new FileStream(
            FilePath,
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.None,
            LargePage
        );
        file.Write(FeatureFiles.Mark);
        var places = new byte[_parts.Length * FeatureFiles.EntrySize];
        var keys = 0L;
        var events = 0L;
        long? newest = null;
        var corrected = 0L;
        var sameTime = 0L;
        var ordered = _parts
            .AsParallel()
            .AsOrdered()
            .WithDegreeOfParallelism(Math.Min(Environment.ProcessorCount, 16))
            .WithMergeOptions(ParallelMergeOptions.NotBuffered)
            .WithCancellation(stop)
            .Select(Order);
        var i = 0;
        foreach (var part in ordered)
        {
            var at = file.Position;
            foreach (var (_, place) in part.Index)
                newest = Later(newest, part.Blocks.WrittenSpan[place..]);
            Write(file, part.Blocks.WrittenSpan);
            var entry = places.AsSpan(i++ * FeatureFiles.EntrySize);
            BinaryPrimitives.WriteInt64LittleEndian(entry, file.Position);
            BinaryPrimitives.WriteInt64LittleEndian(
                entry[sizeof(long)..],
                WriteTable(file, part.Index, at)
            );
            keys += part.Index.Count;
            events += part.Events;
            corrected += part.Corrected;
            sameTime += part.SameTime;
        }
        var metadata = new FeatureFileMetadata
        {
            Kinds = _layout.Kinds,
            HasKnown = _layout.HasKnown,
            Keys = keys,
            Events = events,
            Newest = newest,
            Corrected = corrected > 0 ? corrected : null,
            SameTime = sameTime > 0 ? sameTime : null,
        };
        WriteEnd(
            file,
            places,
            JsonSerializer.SerializeToUtf8Bytes(metadata, ContractsJson.Options)
        );
        Facts = metadata;
        return metadata;
    }

    private void WriteEnd(FileStream file, byte[] places, byte[] metadata)
    {
        var at = file.Position;
        file.Write(places);
        file.Write(metadata);
        var end = new byte[FeatureFiles.EndSize];
        BinaryPrimitives.WriteInt64LittleEndian(end, at);
        BinaryPrimitives.WriteInt32LittleEndian(end.AsSpan(sizeof(long)), _parts.Length);
        BinaryPrimitives.WriteInt32LittleEndian(
            end.AsSpan(sizeof(long) + sizeof(int)),
            metadata.Length
        );
        FeatureFiles.Mark.CopyTo(end.AsSpan(sizeof(long) + (2 * sizeof(int))));
        file.Write(end);
        file.Flush(flushToDisk: true);
    }

    private long? Later(long? newest, ReadOnlySpan<byte> bytes)
    {
        var block = new FeatureBlock(bytes, _layout);
        // A key may have nothing but retractions.
        if (block.Count == 0)
            return newest;
        var last = block.TimeOf(block.Count - 1);
        return newest > last ? newest : last;
    }

    /// <summary>Writes a hash table and returns its capacity, a power of 2 above the key count.</summary>
    private static long WriteTable(FileStream file, List<(ulong Hash, int At)> index, long start)
    {
        var places = BitOperations.RoundUpToPowerOf2((ulong)(index.Count * 3 / 2) + 1);
        var table = new ulong[2 * places];
        foreach (var (hash, at) in index)
        {
            var slot = hash & (places - 1);
            while (table[(2 * slot) + 1] != 0)
                slot = (slot + 1) & (places - 1);
            table[2 * slot] = hash;
            table[(2 * slot) + 1] = (ulong)(start + at);
        }
        Write(file, System.Runtime.InteropServices.MemoryMarshal.AsBytes(table.AsSpan()));
        return (long)places;
    }

    /// <summary>Writes in chunks, since large writes would bypass the buffer.</summary>
    private static void Write(FileStream file, ReadOnlySpan<byte> bytes)
    {
        for (var at = 0; at < bytes.Length; at += ChunkSize)
            file.Write(bytes.Slice(at, Math.Min(ChunkSize, bytes.Length - at)));
    }

    private Ordered Order(Part part)
    {
        var events = new FeatureEvents(_layout, _byContent);
        foreach (var (bytes, at, length) in part.Chunks)
            events.AddRecords(bytes ?? Read(at, length));
        if (part.Filled > 0)
            events.AddRecords(part.Open.AsMemory(0, part.Filled));
        var blocks = new ArrayBufferWriter<byte>(1024);
        List<(ulong, int)> index = [];
        events.Write(blocks, (hash, at) => index.Add((hash, at)));
        return new Ordered(blocks, index, events.Count, events.Corrected, events.SameTime);
    }

    private void Close(Part part)
    {
        if (part.Filled == 0)
            return;
        if (_held < _memory)
            part.Chunks.Add((part.Open.AsMemory(0, part.Filled), 0, part.Filled));
        else
        {
            _spill ??= File.OpenHandle(
                Path.Combine(_folder.Path, $"{Guid.NewGuid():N}.events"),
                FileMode.CreateNew,
                FileAccess.ReadWrite,
                FileShare.None,
                FileOptions.DeleteOnClose
            );
            RandomAccess.Write(_spill, part.Open.AsSpan(0, part.Filled), _spilled);
            part.Chunks.Add((null, _spilled, part.Filled));
            _spilled += part.Filled;
            _held -= part.Open.Length;
        }
        part.Filled = 0;
    }

    private byte[] Read(long at, int length)
    {
        var bytes = new byte[length];
        for (var read = 0; read < length; )
        {
            var more = RandomAccess.Read(_spill!, bytes.AsSpan(read), at + read);
            if (more == 0)
                throw new EndOfStreamException(
                    "The feature data could not be written, because a temporary file is shorter than expected."
                );
            read += more;
        }
        return bytes;
    }

    private sealed class Part
    {
        public List<(ReadOnlyMemory<byte>? Bytes, long At, int Length)> Chunks { get; } = [];

        public byte[] Open { get; set; } = [];

        public int Filled { get; set; }
    }

    private sealed record Ordered(
        ArrayBufferWriter<byte> Blocks,
        List<(ulong Hash, int At)> Index,
        int Events,
        long Corrected,
        long SameTime
    );
}
