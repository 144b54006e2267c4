using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Core.Datasets;

/// <summary>Reads a file for prediction or evaluation without importing it. Implemented by OrleansMl.Data with the import code.</summary>
/// <example>
/// <code>
/// using var table = reader.Open(new TableRequest { File = file, ExpectedNames = ["height", "kind"] });
/// foreach (var batch in table.Read([new("height", ColumnKind.Number), new("kind", ColumnKind.Text)], cancellationToken))
/// {
///     var heights = batch.Columns[0].Numbers!;             // NaN where missing or unread
///     foreach (var cell in batch.Unread) { … }             // leave row cell.Row out, tell cell.Line and cell.Column
/// }
/// </code>
/// </example>
public interface ITableReader
{
    /// <summary>Opens a file and detects its format. Like all table reads, this blocks, so call it off the thread pool.</summary>
    /// <exception cref="Contracts.InvalidInputException">The file is not a table or is ambiguous. The message names the problem and the option that resolves it.</exception>
    ITable Open(TableRequest request);
}
