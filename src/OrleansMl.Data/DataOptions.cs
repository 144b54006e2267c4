using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Data;

/// <summary>Import limits and shard layout.</summary>
public sealed class DataOptions : ICheckedOptions
{
    /// <summary>
    /// Maximum rows per shard. Smaller shards let readers skip more and versions share more; larger ones need fewer files. Default
    /// 65,536.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerShard { get; set; } = 65_536;

    /// <summary>Uncompressed bytes after which a shard is closed. Bounds the temporary disk space of an import. Default 64 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerShard { get; set; } = 64L << 20;

    /// <summary>Maximum rows held in memory at once; also the size of a shard's row groups. Default 8,192.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerBatch { get; set; } = 8_192;

    /// <summary>Maximum bytes of values held in memory at once; a batch has at least one row. Default 8 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerBatch { get; set; } = 8L << 20;

    /// <summary>Maximum closed shards waiting for the artifact store before reading pauses. Default 2.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxShardsInFlight { get; set; } = 2;

    /// <summary>Maximum files per import. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxFiles { get; set; } = 10_000;

    /// <summary>Maximum columns per dataset; the manifest holds statistics for each. Default 2,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxColumns { get; set; } = 2_000;

    /// <summary>Maximum bytes per image or vector. Rejects files whose header declares implausible sizes. Default 64 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxBytesPerValue { get; set; } = 64 << 20;

    /// <summary>Maximum characters per text field. Default 65,536.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxTextLength { get; set; } = 65_536;

    /// <summary>Maximum characters per CSV record across all fields; also bounds an unclosed quote. Default 4 Mi.</summary>
    [Range(1024, double.PositiveInfinity)]
    public int MaxRecordLength { get; set; } = 4 << 20;

    /// <summary>Maximum uncompressed bytes of an Excel workbook. Protects against decompression bombs. Default 4 GiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookBytes { get; set; } = 4L << 30;

    /// <summary>Maximum bytes of memory for a workbook's shared strings, which are stored separately from its rows. Default 512 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookTexts { get; set; } = 512L << 20;

    /// <summary>CSV rows used to infer column types. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int InferenceRows { get; set; } = 10_000;

    /// <summary>
    /// CSV fields that denote a missing value, compared exactly after trimming. Default (null): the empty field, <c>NA</c>, <c>?</c> and
    /// <c>null</c>.
    /// </summary>
    public IReadOnlyList<string>? MissingValues { get; set; }

    /// <summary>Maximum distinct values that statistics count per column and split. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValues { get; set; } = 10_000;

    /// <summary>Maximum counted values across all columns and splits. Bounds the manifest, which is sent in grain messages. Default 60,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValuesInAll { get; set; } = 60_000;

    /// <summary>
    /// Maximum bytes of memory for counting distinct values during an import; beyond it, columns are marked truncated. Default 64 MiB.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public long MaxBytesOfDistinctValues { get; set; } = 64L << 20;

    /// <summary>Directory in which shards are staged for the artifact store; null: the system's temporary directory.</summary>
    public string? TemporaryDirectory { get; set; }

    internal StatisticsLimits StatisticsLimits =>
        new(
            MaxDistinctValues,
            DistinctValuesInAll: MaxDistinctValuesInAll,
            BytesOfDistinctValues: MaxBytesOfDistinctValues
        );

    internal int RowsPerBatch => Math.Min(MaxRowsPerBatch, MaxRowsPerShard);

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (TemporaryDirectory is { } directory && !Path.IsPathRooted(directory))
            yield return $"{nameof(TemporaryDirectory)}: expected an absolute path, got '{directory}'.";
    }
}
