using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Documents;

namespace OrleansMl.Data;

/// <summary>Limits on dataset imports, and the size of the shards (Parquet files) in which imported rows are stored.</summary>
public sealed class DataOptions : ICheckedOptions
{
    /// <summary>
    /// Maximum rows per shard. Small shards let readers skip more data, and let dataset versions reuse more of each other's files. Large
    /// shards reduce the number of files. Default 65,536.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerShard { get; set; } = 65_536;

    /// <summary>
    /// Uncompressed size in bytes at which an import finishes a shard and starts the next. The shard size limits how much temporary disk
    /// space an import needs. Default 64 MiB.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerShard { get; set; } = 64L << 20;

    /// <summary>
    /// An import of several files reads them in groups of at least this many bytes, which cores and silos can take independently.
    /// Default 4 MiB.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public long MinBytesPerPart { get; set; } = 4L << 20;

    /// <summary>
    /// Maximum rows in a batch, the unit of data that an import holds in memory. Each batch becomes one Parquet row group in a shard.
    /// Default 8,192.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxRowsPerBatch { get; set; } = 8_192;

    /// <summary>
    /// Maximum bytes in a batch, the unit of data that an import holds in memory. A batch always has at least one row, even if that row
    /// exceeds the limit. Default 8 MiB.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxBytesPerBatch { get; set; } = 8L << 20;

    /// <summary>
    /// Maximum number of finished shards that may wait to be written to the artifact store. At the limit, the import pauses reading. Default 2.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxShardsInFlight { get; set; } = 2;

    /// <summary>Maximum files per import. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxFiles { get; set; } = 10_000;

    /// <summary>Maximum number of objects under a bucket's imported prefix. The listing is held in memory. Default 500,000.</summary>
    [Range(1, 10_000_000)]
    public int MaxBucketObjects { get; set; } = 500_000;

    /// <summary>Maximum bytes that one import or sync downloads from a bucket to <c>TemporaryDirectory</c>. Default 20 GiB.</summary>
    [Range(1, 1L << 50)]
    public long MaxBucketBytes { get; set; } = 20L << 30;

    /// <summary>Maximum rows of changed or removed files that one sync looks for in other files, with 20 bytes of memory each. Default 50 million.</summary>
    [Range(1, 2_000_000_000)]
    public int MaxMatchedRows { get; set; } = 50_000_000;

    /// <summary>
    /// Maximum columns per dataset. The limit keeps a dataset version's metadata small, because the metadata holds statistics for every
    /// column. Default 2,000.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxColumns { get; set; } = 2_000;

    /// <summary>
    /// Maximum bytes per image, image file or vector. A file is rejected if its header declares an image or vector that is larger than the limit.
    /// Default 64 MiB.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxBytesPerValue { get; set; } = 64 << 20;

    /// <summary>Maximum characters per text field. Default 65,536.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxTextLength { get; set; } = 65_536;

    /// <summary>
    /// Maximum length of one record in an imported file. For CSV, the limit counts the characters of all fields in a row.
    /// This stops the import from reading indefinitely after an unclosed quote. For JSON, the limit counts the bytes of one object.
    /// For Excel, the limit counts the bytes of one string. Default 4,194,304.
    /// </summary>
    [Range(1024, double.PositiveInfinity)]
    public int MaxRecordLength { get; set; } = 4 << 20;

    /// <summary>Maximum uncompressed bytes of an Excel workbook. The limit protects against decompression bombs. Default 4 GiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookBytes { get; set; } = 4L << 30;

    /// <summary>Maximum bytes of memory for the text in an Excel workbook (its shared strings table). Default 512 MiB.</summary>
    [Range(1, double.PositiveInfinity)]
    public long MaxWorkbookTexts { get; set; } = 512L << 20;

    /// <summary>Maximum number of files in a folder or ZIP file of images. Default 1,000,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxArchiveFiles { get; set; } = 1_000_000;

    /// <summary>
    /// Maximum factor by which a ZIP file of images may expand, if it expands to more than 64 MiB. The limit protects against decompression
    /// bombs. Default 20.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxArchiveExpansion { get; set; } = 20;

    /// <summary>Number of CSV rows that are read to infer column types. Default 10,000.</summary>
    [Range(1, double.PositiveInfinity)]
    public int InferenceRows { get; set; } = 10_000;

    /// <summary>
    /// The strings that denote a missing value in a CSV file. A field counts as missing if it matches one of the strings exactly, ignoring
    /// surrounding whitespace. Default: the empty field, <c>NA</c>, <c>?</c> and <c>null</c>.
    /// </summary>
    public IReadOnlyList<string>? MissingValues { get; set; }

    /// <summary>The clock by which two-digit years get their century.</summary>
    internal TimeProvider Time { get; set; } = TimeProvider.System;

    /// <summary>
    /// A dataset's statistics count how often each value occurs. This option limits how many distinct values are counted per column.
    /// The limit applies separately to each split, such as the training split. Default 10,000.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValues { get; set; } = 10_000;

    /// <summary>
    /// A dataset's statistics count how often each value occurs. This option limits how many of those counts are stored,
    /// across all columns and splits. The
    /// limit keeps a dataset version's metadata small enough to send between silos. Default 60,000.
    /// </summary>
    [Range(1, double.PositiveInfinity)]
    public int MaxDistinctValuesInAll { get; set; } = 60_000;

    /// <summary>
    /// Maximum bytes of memory that an import uses to count how often each distinct value occurs in each column.
    /// Once this memory is used up, the import counts only values that it has already seen.
    /// The dataset's statistics mark the affected columns as truncated. Default 64 MiB.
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
