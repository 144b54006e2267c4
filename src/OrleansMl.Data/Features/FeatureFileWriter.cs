using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using OrleansMl.Contracts;
using OrleansMl.Core.Features;
using OrleansMl.Data.Datasets;

namespace OrleansMl.Data.Features;

/// <summary>Buffers events by partition, then sorts one partition at a time. The same events in the same order produce the same file.</summary>
internal sealed class FeatureFileWriter : IFeatureFileWriter
{
    // Small enough for a partition's events and sort order to fit in the CPU cache.
    private const int PartEvents = 32_768;
    private const int MaxBits = 12;
    private const int ChunkSize = 32 << 10;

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
    private byte[] _read = [];

    /// <param name="events">The approximate number of events.</param>
    /// <param name="byContent">See <see cref="FeatureEvents"/>.</param>
    /// <param name="scratch">The directory in which to create a temporary folder.</param>
    /// <param name="memory">The bytes that all partitions together may buffer before spilling to disk.</param>
    public FeatureFileWriter(
        FeatureLayout layout,
        long events,
        bool byContent,
        string scratch,
        long memory = 16L << 20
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

    public void Dispose()
    {
        _spill?.Dispose();
        _folder.Dispose();
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> content)
    {
        var hash = FeatureEvents.HashOf(key);
        var part = _parts[FeatureFiles.PartOf(hash, _bits)];
        var size = FeatureEvents.RecordSize(key.Length, content.Length);
        if (part.Open.Length - part.Filled < size)
            Close(part, size);
        FeatureEvents.WriteRecord(hash, key, content, part.Open.AsSpan(part.Filled, size));
        part.Filled += size;
    }

    public FeatureFileMetadata Write(bool isComplete, CancellationToken stop)
    {
        using var file = new FileStream(
            FilePath,
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.None,
            _parts.Length > 2 ? LargePage : ChunkSize
        );
        file.Write(FeatureFiles.Mark);
        var places = new byte[_parts.Length * FeatureFiles.EntrySize];
        var keys = 0L;
        var count = 0L;
        var oldest = long.MaxValue;
        var newest = long.MinValue;
        var events = new FeatureEvents(_layout, _byContent);
        var blocks = new ArrayBufferWriter<byte>();
        List<(ulong Hash, int At)> index = [];
        foreach (var (i, part) in _parts.Index())
        {
            stop.ThrowIfCancellationRequested();
            blocks.ResetWrittenCount();
            index.Clear();
            AddRecords(part, events);
            events.Write(blocks, (hash, at) => index.Add((hash, at)));
            foreach (var (_, place) in index)
            {
                // A key may have nothing but retractions.
                var block = new FeatureBlock(blocks.WrittenSpan[place..], _layout);
                if (block.Count == 0)
                    continue;

                keys++;
                count += block.Count;
                oldest = Math.Min(oldest, block.TimeOf(0));
                newest = Math.Max(newest, block.TimeOf(block.Count - 1));
            }

            var at = file.Position;
            Write(file, blocks.WrittenSpan);
            var entry = places.AsSpan(i * FeatureFiles.EntrySize);
            BinaryPrimitives.WriteInt64LittleEndian(entry, file.Position);
            BinaryPrimitives.WriteInt64LittleEndian(
                entry[sizeof(long)..],
                WriteTable(file, index, at)
            );
        }

        var metadata = new FeatureFileMetadata
        {
            Kinds = _layout.Kinds,
            HasKnown = _layout.HasKnown,
            Keys = keys,
            Events = count,
            Oldest = count > 0 ? oldest : null,
            Newest = count > 0 ? newest : null,
            Corrected = events.Corrected > 0 ? events.Corrected : null,
            SameTime = events.SameTime > 0 ? events.SameTime : null,
            IsComplete = isComplete,
        };
        WriteEnd(
            file,
            places,
            JsonSerializer.SerializeToUtf8Bytes(metadata, ContractsJson.Options)
        );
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

    /// <summary>Adds a partition's records, which stay valid until the next call.</summary>
    private void AddRecords(Part part, FeatureEvents events)
    {
        var free = _read.AsMemory();
        foreach (var (bytes, at, length) in part.Chunks)
        {
            if (bytes is not null)
            {
                events.AddRecords(bytes.AsMemory(0, length));
                continue;
            }

            if (free.Length < length)
                free = _read = new byte[Math.Max(length, Math.Min(2L * _read.Length, _memory))];
            Read(at, free.Span[..length]);
            events.AddRecords(free[..length]);
            free = free[length..];
        }
        events.AddRecords(part.Open.AsMemory(0, part.Filled));
    }

    /// <summary>Keeps or spills a partition's open chunk, and makes room for a record.</summary>
    private void Close(Part part, int size)
    {
        var isKept = _held < _memory;
        if (part.Filled > 0)
            part.Chunks.Add(
                isKept ? (part.Open, 0, part.Filled) : (null, Spill(part), part.Filled)
            );
        part.Filled = 0;

        size = Math.Max(size, part.Chunks.Count == 0 ? ChunkSize / 16 : ChunkSize);
        if (!isKept && part.Open.Length >= size)
            return;

        part.Open = GC.AllocateUninitializedArray<byte>(size);
        _held += size;
    }

    /// <summary>Writes a partition's open chunk to the temporary file, and returns its position.</summary>
    private long Spill(Part part)
    {
        _spill ??= File.OpenHandle(
            Path.Combine(_folder.Path, $"{Guid.NewGuid():N}.events"),
            FileMode.CreateNew,
            FileAccess.ReadWrite,
            FileShare.None,
            FileOptions.DeleteOnClose
        );
        RandomAccess.Write(_spill, part.Open.AsSpan(0, part.Filled), _spilled);
        _spilled += part.Filled;
        return _spilled - part.Filled;
    }

    private void Read(long at, Span<byte> target)
    {
        for (var read = 0; read < target.Length; )
        {
            var more = RandomAccess.Read(_spill!, target[read..], at + read);
            if (more == 0)
                throw new EndOfStreamException(
                    "The feature data could not be written, because a temporary file is shorter than expected."
                );
            read += more;
        }
    }

    private sealed class Part
    {
        /// <summary>The closed chunks; one without bytes is in the temporary file.</summary>
        public List<(byte[]? Bytes, long At, int Length)> Chunks { get; } = [];

        public byte[] Open { get; set; } = [];

        public int Filled { get; set; }
    }
}
