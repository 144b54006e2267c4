namespace OrleansMl.Contracts.Datasets;

/// <summary>The file format of a dataset export.</summary>
public enum DatasetExportFormat
{
    /// <summary>Apache Parquet, which keeps every column type and value exactly.</summary>
    Parquet = 0,

    /// <summary>UTF-8 CSV that is safe to open in a spreadsheet. A CSV export cannot hold vectors or images.</summary>
    Csv = 1,
}
