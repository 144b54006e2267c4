using System.Globalization;
using System.Numerics;
using System.Text;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Export;
using OrleansMl.Core.Datasets.Images;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Export;

/// <summary>Writes RFC 4180 CSV in which every string is quoted and a missing value is an empty cell, so that the two stay distinct.</summary>
internal sealed class CsvExportWriter : IExportWriter
{
    /// <summary>Written in the first cell of a row that has no value at all, because readers skip such lines.</summary>
    public const string MissingMark = "NA";

    /// <summary>The longest vector that is written, as one column per element.</summary>
    public const int MaxVectorLength = 1_000;

    private readonly StreamWriter _output;
    private readonly int _cells;
    private readonly DatasetImages _images;
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly CsvDateFormats _dates;
    private readonly StringBuilder _line = new();

    public CsvExportWriter(
        Stream output,
        IReadOnlyList<DatasetColumn> schema,
        CsvDateFormats dates,
        DatasetImages images
    )
    {
        _output = new StreamWriter(output, new UTF8Encoding(false), leaveOpen: true);
        _schema = schema;
        _dates = dates;
        _images = images;

        string[] names = [.. schema.SelectMany(NamesOf)];
        _cells = names.Length;
        for (var i = 0; i < names.Length; i++)
        {
            var name = names[i];
            if (name.AsSpan().Trim().Length == name.Length)
                CsvText.Append(_line, name, isFirst: i == 0);
            else
                CsvText.AppendQuoted(i == 0 ? _line : _line.Append(','), name);
        }
        EndLine();
    }

    /// <summary>Returns a column's names in the header: <c>NAME_0</c>, <c>NAME_1</c> and so on for a vector.</summary>
    public static IEnumerable<string> NamesOf(DatasetColumn column) =>
        column.Kind is ColumnKind.Vector
            ? Enumerable.Range(0, column.Shape[0]).Select(i => Invariant($"{column.Name}_{i}"))
            : [column.Name];

    public void Write(int rows, IReadOnlyList<ColumnBatch> columns)
    {
        for (var row = 0; row < rows; row++)
        {
            for (var i = 0; i < columns.Count; i++)
            {
                if (i > 0)
                    _line.Append(',');
                if (_schema[i].Kind is ColumnKind.Vector)
                    AppendVector(_schema[i].Shape[0], columns[i], row);
                else if (columns[i].Missing?[row] != true)
                    AppendValue(_schema[i], columns[i], row);
            }

            if (_line.Length == _cells - 1)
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
            case ColumnKind.Tensor when values.Tensors![row] is { } cell:
                CsvText.AppendQuoted(_line, cell.ToString());
                break;
            case ColumnKind.ImageFile when values.Texts![row] is { } hash:
                CsvText.AppendQuoted(_line, _images.NameOf(hash));
                break;
            default:
                break;
        }
    }

    private void AppendVector(int length, ColumnBatch values, int row)
    {
        for (var i = 0; i < length; i++)
        {
            if (i > 0)
                _line.Append(',');
            var element = values.Vectors![(row * length) + i];
            if (!float.IsNaN(element) && values.Missing?[row] != true)
                AppendNumber(element);
        }
    }

    // Generic, so that a float keeps its own shortest text: 0.1, not 0.10000000149011612.
    private void AppendNumber<T>(T number)
        where T : struct, INumberBase<T>
    {
        var text = number.ToString("R", CultureInfo.InvariantCulture);
        CsvText.Append(_line, text, isFirst: true);

        // Without a decimal point, readers would infer an integer column.
        if (T.IsFinite(number) && !text.AsSpan().ContainsAny('.', 'E'))
            _line.Append(".0");
    }

    private void EndLine()
    {
        _output.Write(_line.Append("\r\n"));
        _line.Clear();
    }
}
