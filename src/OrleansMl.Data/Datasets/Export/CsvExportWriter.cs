using System.Globalization;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Writes RFC 4180 CSV in which every string is quoted and a missing value is an empty cell, so that the two stay distinct.</summary>
internal sealed class CsvExportWriter : IExportWriter
{
    /// <summary>Written in the first cell of a row that has no value at all, because readers skip such lines.</summary>
    public const string MissingMark = "NA";

    private readonly StreamWriter _output;
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly CsvDateFormats _dates;
    private readonly StringBuilder _line = new();

    public CsvExportWriter(Stream output, IReadOnlyList<DatasetColumn> schema, CsvDateFormats dates)
    {
        _output = new StreamWriter(output, new UTF8Encoding(false), leaveOpen: true);
        (_schema, _dates) = (schema, dates);

        for (var i = 0; i < schema.Count; i++)
        {
            var name = schema[i].Name;
            if (name.AsSpan().Trim().Length == name.Length)
                CsvText.Append(_line, name, isFirst: i == 0);
            else
                CsvText.AppendQuoted(i == 0 ? _line : _line.Append(','), name);
        }
        EndLine();
    }

    public void Write(int rows, IReadOnlyList<ColumnBatch> columns)
    {
        for (var row = 0; row < rows; row++)
        {
            for (var i = 0; i < columns.Count; i++)
            {
                if (i > 0)
                    _line.Append(',');
                if (columns[i].Missing?[row] != true)
                    AppendValue(_schema[i], columns[i], row);
            }

            if (_line.Length == columns.Count - 1)
                _line.Insert(0, MissingMark);
            EndLine();
        }
    }

    public void Complete() => _output.Flush();

    public void Dispose() => _output.Dispose();

    private void AppendValue(DatasetColumn column, ColumnBatch values, int row)
    {
        switch (column.Kind)
        {
            case ColumnKind.Number when !double.IsNaN(values.Numbers![row]):
                AppendNumber(values.Numbers[row]);
                break;
            case ColumnKind.Integer:
                _line.Append(CultureInfo.InvariantCulture, $"{values.Integers![row]}");
                break;
            case ColumnKind.Date:
                _line.Append(_dates.Format(column.Name, values.Integers![row]));
                break;
            case ColumnKind.Boolean:
                CsvText.Append(
                    _line,
                    CategoryText.Of(column, values.Booleans![row]),
                    isFirst: true
                );
                break;
            case ColumnKind.Text when values.Texts![row] is { } text:
                CsvText.AppendQuoted(_line, text);
                break;
            default:
                break;
        }
    }

    private void AppendNumber(double number)
    {
        var text = number.ToString("R", CultureInfo.InvariantCulture);
        CsvText.Append(_line, text, isFirst: true);

        // Without a decimal point, readers would infer an integer column.
        if (double.IsFinite(number) && !text.AsSpan().ContainsAny('.', 'E'))
            _line.Append(".0");
    }

    private void EndLine()
    {
        _output.Write(_line.Append("\r\n"));
        _line.Clear();
    }
}
