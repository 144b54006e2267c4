using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>An open file of rows. Not thread-safe.</summary>
public interface ITable : IDisposable
{
    /// <summary>The columns as the file has them, with the kinds that their values suggest.</summary>
    IReadOnlyList<DatasetColumn> Schema { get; }

    /// <summary>What was decided about the file, sentences for people.</summary>
    IReadOnlyList<string> Reading { get; }

    /// <summary>The files to which its image columns refer; null if there are none.</summary>
    IImageFiles? Images => null;

    /// <summary>All rows from the first, a bounded batch at a time. The batches' arrays are filled again for the next one.</summary>
    /// <param name="columns">The wanted columns with their kinds, in the order wanted; one may be asked more than once, say as a number and as it is written.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="Contracts.InvalidInputException">The file lacks a column, or is malformed beyond a cell.</exception>
    IEnumerable<TableBatch> Read(
        IReadOnlyList<TableColumn> columns,
        CancellationToken cancellationToken
    );
}
