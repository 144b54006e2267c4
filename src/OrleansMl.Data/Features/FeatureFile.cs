using System.Buffers.Binary;
using System.IO.MemoryMappedFiles;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Features;

namespace OrleansMl.Data.Features;

/// <summary>A memory-mapped feature file. It is unmapped once unreferenced, so a reader of a block keeps it alive at no cost.</summary>
internal sealed unsafe class FeatureFile : IFeatureFile
{
    private const int CacheLine = 64;
    private const int Margin = 4 * CacheLine;
    private const int MaxPrefetched = 16 * CacheLine;

    // The runtime unmaps the file when it finalizes this view's handle.
    private readonly MemoryMappedViewAccessor _view;
    private readonly byte* _bytes;
    private readonly (long At, ulong Mask)[] _tables;
    private readonly int _bits;
    private readonly long _length;

    public FeatureFile(string path)
    {
        var length = new FileInfo(path).Length;
        if (length < FeatureFiles.Mark.Length + FeatureFiles.EndSize)
            throw NoFile(path);
        using var file = MemoryMappedFile.CreateFromFile(
            path,
            FileMode.Open,
            mapName: null,
            0,
            MemoryMappedFileAccess.Read
        );
        _length = length;
        _view = file.CreateViewAccessor(0, length, MemoryMappedFileAccess.Read);
        _bytes = (byte*)_view.SafeMemoryMappedViewHandle.DangerousGetHandle();
        var end = Span(length - FeatureFiles.EndSize, FeatureFiles.EndSize);
        if (!end.EndsWith(FeatureFiles.Mark) || !Span(0, 8).SequenceEqual(FeatureFiles.Mark))
            throw NoFile(path);
        var places = BinaryPrimitives.ReadInt64LittleEndian(end);
        var parts = BinaryPrimitives.ReadInt32LittleEndian(end[sizeof(long)..]);
        var metadataLength = BinaryPrimitives.ReadInt32LittleEndian(
            end[(sizeof(long) + sizeof(int))..]
        );
        _bits = BitOperations.Log2((uint)parts);
        _tables = new (long, ulong)[parts];
        for (var i = 0; i < parts; i++)
        {
            var entry = Span(places + (i * FeatureFiles.EntrySize), FeatureFiles.EntrySize);
            _tables[i] = (
                BinaryPrimitives.ReadInt64LittleEndian(entry),
                BinaryPrimitives.ReadUInt64LittleEndian(entry[sizeof(long)..]) - 1
            );
        }
        Metadata = JsonSerializer.Deserialize<FeatureFileMetadata>(
            Span(places + (parts * FeatureFiles.EntrySize), metadataLength),
            ContractsJson.Options
        )!;
        Layout = new FeatureLayout(Metadata.Kinds, Metadata.HasKnown);
    }

    public FeatureLayout Layout { get; }

    public FeatureFileMetadata Metadata { get; }

    public long Find(ulong hash, ReadOnlySpan<byte> key)
    {
        var (table, mask) = _tables[FeatureFiles.PartOf(hash, _bits)];
        for (var slot = hash & mask; ; slot = (slot + 1) & mask)
        {
            var (found, position) = EntryAt(table, slot);
            if (position == 0 || (found == hash && BlockAt(position).Key.SequenceEqual(key)))
                return position;
        }
    }

    public FeatureBlock BlockAt(long position) =>
        new(Span(position, *(int*)(_bytes + position)), Layout);

    public IEnumerable<(ulong Hash, long Position)> ListKeys()
    {
        foreach (var (table, mask) in _tables)
        {
            for (var slot = 0UL; slot <= mask; slot++)
            {
                if (EntryAt(table, slot) is { Position: > 0 } entry)
                    yield return entry;
            }
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Prefetch(ReadOnlySpan<ulong> hashes, ReadOnlySpan<long> times, long age)
    {
        if (!Sse.IsSupported)
            return;

        foreach (var hash in hashes)
            Sse.Prefetch0(FirstEntryOf(hash));
        foreach (var hash in hashes)
            Sse.Prefetch0(_bytes + FirstEntryOf(hash)[1]);

        // A key's events are assumed to spread evenly over the file's times.
        var oldest = Metadata.Oldest ?? 0;
        var duration = (double)(Metadata.Newest ?? 0) - oldest + 1;
        for (var i = 0; i < hashes.Length; i++)
        {
            var position = (long)FirstEntryOf(hashes[i])[1];
            if (position == 0)
                continue;

            var block = _bytes + position;
            var length = *(int*)block;
            var end = (int)
                Math.Clamp(((times[i] - oldest) / duration * length) + Margin, 0, length);
            var start = (int)
                Math.Clamp(((times[i] - age - oldest) / duration * length) - Margin, 0, length);
            for (var at = Math.Max(start, end - MaxPrefetched); at < end; at += CacheLine)
                Sse.Prefetch0(block + at);
            Sse.Prefetch0(block + length - Layout.EventSize);
        }
    }

    public void Warm()
    {
        if (_length > GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4)
            return;
        var sum = 0;
        for (var at = 0L; at < _length; at += Environment.SystemPageSize)
            sum += Volatile.Read(ref _bytes[at]);
        GC.KeepAlive(sum);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong* FirstEntryOf(ulong hash)
    {
        var (table, mask) = _tables[FeatureFiles.PartOf(hash, _bits)];
        return (ulong*)(_bytes + table) + (2 * (hash & mask));
    }

    private (ulong Hash, long Position) EntryAt(long table, ulong slot)
    {
        var entry = (ulong*)(_bytes + table) + (2 * slot);
        return (entry[0], (long)entry[1]);
    }

    private ReadOnlySpan<byte> Span(long at, int length) => new(_bytes + at, length);

    private static InvalidDataException NoFile(string path) =>
        new($"'{Path.GetFileName(path)}' is not a feature file, or is incomplete.");
}
