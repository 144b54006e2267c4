using System.IO.Compression;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.Images;

namespace OrleansMl.Core.Datasets.Deltas;

/// <summary>
/// Splits a manifest into a small header and a delta: its lists, relative to those of a base manifest, as compressed JSON (ADR 0050). A
/// delta refers to its base by position only, so it never holds a value that its own manifest lacks. The format is stored.
/// </summary>
public static class ManifestDelta
{
    // Higher qualities take several times as long, and save little.
    private const int BrotliQuality = 5;
    private const int BrotliWindowBits = 20;

    // A shard's own equality ignores its units.
    private static readonly EqualityComparer<DatasetShard> SameShard =
        EqualityComparer<DatasetShard>.Create(
            (left, right) =>
                ReferenceEquals(left, right)
                || (left == right && HaveSameJson(left!.Units, right!.Units)),
            shard => shard.GetHashCode()
        );

    /// <summary>Returns the manifest without the lists that <see cref="Encode"/> stores.</summary>
    public static DatasetManifest HeaderOf(DatasetManifest manifest) =>
        manifest with
        {
            Schema = [],
            Shards = [],
            ImagePacks = null,
            Reading = [],
            Statistics = [.. manifest.Statistics.Select(split => split with { Columns = [] })],
        };

    /// <summary>Encodes a manifest's lists. Any manifest can be the base; without one, the result is self-contained.</summary>
    public static byte[] Encode(DatasetManifest manifest, DatasetManifest? basis)
    {
        var lists = new Lists(
            HaveSameJson(basis?.Schema, manifest.Schema) ? null : manifest.Schema,
            ListDelta<DatasetShard>.Between(basis?.Shards ?? [], manifest.Shards, SameShard),
            manifest.ImagePacks is { } packs
                ? ListDelta<ImagePack>.Between(basis?.ImagePacks ?? [], packs)
                : null,
            ListDelta<string>.Between(basis?.Reading ?? [], manifest.Reading),
            [.. manifest.Statistics.Select(EncodeSplit)]
        );
        return Compress(ToJson(lists));

        ColumnDelta[] EncodeSplit(SplitStatistics split) =>
            [
                .. split.Columns.Select(
                    (column, i) => ColumnDelta.Between(FindColumn(basis, split, i), column)
                ),
            ];
    }

    /// <summary>Restores a manifest from its header, its delta and the base that the delta was encoded with.</summary>
    public static DatasetManifest Decode(
        DatasetManifest header,
        byte[] delta,
        DatasetManifest? basis
    )
    {
        using var json = new BrotliStream(new MemoryStream(delta), CompressionMode.Decompress);
        var lists = JsonSerializer.Deserialize<Lists>(json, ContractsJson.Options)!;
        return header with
        {
            Schema = lists.Schema ?? basis!.Schema,
            Shards = lists.Shards.Apply(basis?.Shards ?? []),
            ImagePacks = lists.Packs?.Apply(basis?.ImagePacks ?? []),
            Reading = lists.Reading.Apply(basis?.Reading ?? []),
            Statistics = [.. header.Statistics.Zip(lists.Splits, DecodeSplit)],
        };

        SplitStatistics DecodeSplit(SplitStatistics split, ColumnDelta[] columns) =>
            split with
            {
                Columns =
                [
                    .. columns.Select((column, i) => column.Apply(FindColumn(basis, split, i))),
                ],
            };
    }

    private static ColumnStatistics? FindColumn(
        DatasetManifest? basis,
        SplitStatistics split,
        int index
    ) =>
        basis
            ?.Statistics.FirstOrDefault(each => each.Split == split.Split)
            ?.Columns.ElementAtOrDefault(index);

    private static bool HaveSameJson<T>(T left, T right)
        where T : class? =>
        ReferenceEquals(left, right) || ToJson(left).AsSpan().SequenceEqual(ToJson(right));

    private static byte[] ToJson<T>(T value) =>
        JsonSerializer.SerializeToUtf8Bytes(value, ContractsJson.Options);

    private static byte[] Compress(byte[] json)
    {
        var buffer = new byte[BrotliEncoder.GetMaxCompressedLength(json.Length)];
        return BrotliEncoder.TryCompress(
            json,
            buffer,
            out var length,
            BrotliQuality,
            BrotliWindowBits
        )
            ? buffer[..length]
            : throw new InvalidOperationException("A dataset's manifest could not be compressed.");
    }

    /// <summary>The stored document. Its schema is null if it equals the base's.</summary>
    private sealed record Lists(
        IReadOnlyList<DatasetColumn>? Schema,
        ListDelta<DatasetShard> Shards,
        ListDelta<ImagePack>? Packs,
        ListDelta<string> Reading,
        ColumnDelta[][] Splits
    );
}
