using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>An open file of rows. Not thread-safe.</summary>
public interface ITable : IDisposable
{
    /// <summary>The file's columns with their inferred kinds.</summary>
    IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>Human-readable parsing decisions.</summary>
    IReadOnlyList<string> Reading { get; }

    /// <summary>The files to which its image columns refer; null if there are none.</summary>
    IImageFiles? Images => null;

    /// <summary>Reads all rows from the start in bounded batches. Each batch reuses the previous batch's arrays.</summary>
    /// <param name="columns">The columns and kinds to read, in order. A column may appear more than once, for example as a number and as raw text.</param>
    /// <exception cref="Contracts.InvalidInputException">The file lacks a column or has an error that is not confined to one cell.</exception>
    IEnumerable<TableBatch> Read(
        IReadOnlyList<TableColumn> columns,
        CancellationToken cancellationToken
    );
}
