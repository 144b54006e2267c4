using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Encodes rows in one file format. Not thread-safe.</summary>
internal interface IExportWriter : IDisposable
{
    /// <summary>Encodes rows whose arrays are exactly as long as the rows need. The writer may keep them.</summary>
    void Write(int rows, IReadOnlyList<ColumnBatch> columns);

    /// <summary>Writes the end of the file.</summary>
    void Complete();
}
