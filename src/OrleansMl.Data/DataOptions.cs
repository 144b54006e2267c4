using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Data;

/// <summary>Limits on dataset imports, and the size of the shards (Parquet files) in which imported rows are stored.</summary>
public sealed class DataOptions : ICheckedOptions
{
    /// <summary>
    /// Maximum rows per shard. With smaller shards, readers can skip more data and dataset versions can share more shards; larger shards
    /// mean fewer files. Default 65,536.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerShard { get; set; } = 65_536;

    /// <summary>
    /// Uncompressed size in bytes at which an import finishes a shard and starts the next. This limits the temporary disk space of an
    /// import. Default 64 MiB.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerShard { get; set; } = 64L << 20;

    /// <summary>Maximum rows held in memory at once; also the size of a shard's row groups. Default 8,192.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerBatch { get; set; } = 8_192;

    /// <summary>Maximum bytes of values held in memory at once; a batch has at least one row. Default 8 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerBatch { get; set; } = 8L << 20;

    /// <summary>
    /// Maximum finished shards waiting to be written to the artifact store. At the limit, the import pauses reading. Default 2.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxShardsInFlight { get; set; } = 2;

    /// <summary>Maximum files per import. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxFiles { get; set; } = 10_000;

    /// <summary>
    /// Maximum columns per dataset; a dataset version's metadata (its manifest) holds statistics for each column. Default 2,000.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxColumns { get; set; } = 2_000;

    /// <summary>Maximum bytes per image or vector. Rejects files whose header declares implausible sizes. Default 64 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxBytesPerValue { get; set; } = 64 << 20;

    /// <summary>Maximum characters per text field. Default 65,536.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxTextLength { get; set; } = 65_536;

    /// <summary>
    /// Maximum characters per CSV record across all fields, which also limits how far an unclosed quote is read. The same number limits the
    /// bytes of a JSON object and of a string in an Excel workbook. Default 4,194,304.
    /// </summary>
    [Range(1024, double.PositiveInfinity)]
    public int MaxRecordLength { get; set; } = 4 << 20;

    /// <summary>Maximum uncompressed bytes of an Excel workbook. Protects against decompression bombs. Default 4 GiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookBytes { get; set; } = 4L << 30;

    /// <summary>Maximum bytes of memory for a workbook's shared strings, which are stored separately from its rows. Default 512 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookTexts { get; set; } = 512L << 20;

    /// <summary>Number of CSV rows that are read to infer column types. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int InferenceRows { get; set; } = 10_000;

    /// <summary>
    /// CSV fields that denote a missing value, compared exactly after trimming. Default: the empty field, <c>NA</c>, <c>?</c> and
    /// <c>null</c>.
    /// </summary>
    public IReadOnlyList<string>? MissingValues { get; set; }

    /// <summary>Maximum distinct values that statistics count per column and split. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValues { get; set; } = 10_000;

    /// <summary>
    /// Maximum distinct values that statistics keep across all columns and splits. This limits the size of a dataset version's manifest,
    /// which is sent between silos. Default 60,000.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValuesInAll { get; set; } = 60_000;

    /// <summary>
    /// Maximum bytes of memory for counting distinct values during an import. Beyond the limit, the value counts of columns are marked as
    /// truncated. Default 64 MiB.
    /// </summary>
    [Range(0, double.PositiveInfinity)]
    public long MaxBytesOfDistinctValues { get; set; } = 64L << 20;

    /// <summary>
    /// Directory in which shards are written before they go to the artifact store. Default: the system's temporary directory.
    /// </summary>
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
