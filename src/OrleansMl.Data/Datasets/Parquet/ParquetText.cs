using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Data.Datasets.Tables;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A Parquet file's rows as text.</summary>
internal sealed class ParquetText : RecordText
{
    private readonly ParquetFile _file;
    private readonly IReadOnlyList<ParquetColumn> _columns;
    private readonly TableBuffer _buffer;
    private readonly ParquetBatchReader _reader;
    private int _rows;
    private int _next;

    /// <param name="file">The file, which this instance disposes.</param>
    /// <param name="columns">The columns to write, without images.</param>
    public ParquetText(ParquetFile file, IReadOnlyList<ParquetColumn> columns, DataOptions limits)
    {
        _file = file;
        _columns = columns;
        DatasetColumn[] schema = [.. columns.Select(c => c.Column)];
        _buffer = new TableBuffer(schema, TableBuffer.CapacityFor(schema, limits));
        _reader = new ParquetBatchReader(file, columns, _buffer, limits);
    }

    protected override bool Write(StringBuilder record)
    {
        if (_next == _rows)
        {
            _rows = _reader.Read();
            _next = 0;
        }
        if (_rows == 0)
            return false;
        Span<char> text = stackalloc char[DatasetDates.LongestText];
        for (var c = 0; c < _columns.Count; c++)
        {
            if (c > 0)
                record.Append(Separator);
            var kind = _columns[c].Column.Kind;
            var values = _buffer.Columns[c];
            if (kind == ColumnKind.Text)
            {
                if (values.Texts![_next] is { } value)
                    AppendText(record, value, inQuotes: true);
            }
            else if (kind is ColumnKind.Vector or ColumnKind.Tensor)
            {
                if (TensorColumns.CellOf(_columns[c].Column, values, _next) is { } cell)
                    AppendText(record, cell.ToString(), inQuotes: true);
            }
            else if (kind != ColumnKind.Number)
                record.Append(ColumnText.Of(values, kind, _next, text));
            else if (!double.IsNaN(values.Numbers![_next]))
                AppendNumber(
                    record,
                    values.Numbers[_next].ToString("R", CultureInfo.InvariantCulture)
                );
        }
        EndRecord(record, start: 0);
        _next++;
        return true;
    }

    protected override void Dispose(bool disposing)
    {
        _reader.Dispose();
        _file.Dispose();
        base.Dispose(disposing);
    }
}
