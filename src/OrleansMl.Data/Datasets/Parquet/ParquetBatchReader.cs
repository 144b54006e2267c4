using System.Text.Unicode;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Data.Datasets.Images;
using ParquetSharp;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>Reads columns of one Parquet file into a table buffer, a batch at a time. Not thread-safe.</summary>
internal sealed class ParquetBatchReader : IDisposable
{
    private const double LargestExactDouble = 1L << 53;
    private const char InvalidCharacter = '\uFFFD';

    /// <summary>The values that are decoded at a time. A whole batch of them would be a large object.</summary>
    private const int ValuesPerRead = 1_024;

    private readonly ParquetFile _file;
    private readonly IReadOnlyList<ParquetColumn> _columns;
    private readonly TableBuffer _buffer;
    private readonly DataOptions _options;
    private readonly ParquetCells[] _cells;
    private readonly IEnumerator<string?>?[] _composed;
    private readonly short[] _levels = new short[ValuesPerRead];
    private readonly TextCache _texts;
    private readonly Dictionary<string, long> _rounded = [];
    private RowGroupReader? _group;
    private ColumnReader?[] _readers = [];
    private ColumnReader?[] _pathReaders = [];
    private ParquetLists?[] _lists = [];
    private long _rowBytes;
    private int _nextGroup;
    private long _left;

    /// <param name="columns">The wanted columns.</param>
    /// <param name="buffer">The destination, with columns in the same order.</param>
    public ParquetBatchReader(
        ParquetFile file,
        IReadOnlyList<ParquetColumn> columns,
        TableBuffer buffer,
        DataOptions options
    )
    {
        _file = file;
        _columns = columns;
        _buffer = buffer;
        _options = options;
        _cells = [.. columns.Select((c, i) => new ParquetCells(c, buffer.Columns[i]))];
        _composed = [.. columns.Select(c => c.Composed?.GetEnumerator())];
        _texts = new TextCache(buffer.Capacity);
    }

    /// <summary>Returns the receiver of a column's embedded images. Without one, they are read as missing values.</summary>
    public Func<string, ImageCollector?>? ImagesOf { get; init; }

    public long RowsRead { get; private set; }

    public long Rows => _file.Rows;

    /// <summary>The count and first example, per column, of unrepresentable values that were read as missing.</summary>
    public IEnumerable<(string Column, long Values, string First)> Odd =>
        _cells
            .Select((c, i) => (_columns[i].Column.Name, c.Odd, c.OddText!))
            .Where(odd => odd.Odd > 0);

    /// <summary>The first row, per column, with a list whose integers do not fit in 32-bit floats.</summary>
    public IReadOnlyDictionary<string, long> RoundedLists => _rounded;

    /// <summary>Fills the buffer's first rows; 0 at the end.</summary>
    /// <exception cref="UnreadColumnException">A column does not match its declared type or its first rows.</exception>
    public int Read()
    {
        try
        {
            while (_left == 0)
            {
                if (_nextGroup == _file.Reader.FileMetaData.NumRowGroups)
                    return 0;
                Close();
                _group = _file.Reader.RowGroup(_nextGroup++);
                _left = _group.MetaData.NumRows;
                if (_left < 0)
                    throw new InvalidInputException(
                        Invariant(
                            $"{_file.Name}: the Parquet file is corrupt. A row group declares a negative number of rows ({_left})."
                        )
                    );
                _readers =
                [
                    .. _columns.Select(c =>
                        c is { Range: null, Composed: null, Constant: null }
                            ? _group.Column(c.Ordinal)
                            : null
                    ),
                ];
                _pathReaders =
                [
                    .. _columns.Select(c => c.PathOrdinal is { } path ? _group.Column(path) : null),
                ];
                OpenLists(_group);
            }
            var rows = (int)
                Math.Min(
                    _left,
                    Math.Clamp(_options.MaxBytesPerBatch / _rowBytes, 1, _buffer.Capacity)
                );
            for (var c = 0; c < _columns.Count; c++)
            {
                if (_columns[c].Constant is { } store)
                    Repeat(store, c, rows);
                else if (_columns[c].Column.Kind is ColumnKind.ImageFile)
                    ReadImages(c, rows);
                else if (_composed[c] is { } texts)
                    ReadComposed(texts, c, rows);
                else if (_lists[c] is { } lists)
                    ReadTensors(lists, c, rows);
                else
                    ReadColumn(c, rows);
            }
            _left -= rows;
            RowsRead += rows;
            return rows;
        }
        catch (Exception e) when (ParquetLibrary.IsFromFile(e))
        {
            throw ParquetLibrary.Unreadable(_file.Name, e);
        }
    }

    public void Dispose()
    {
        Close();
        foreach (var texts in _composed)
            texts?.Dispose();
    }

    private void Close()
    {
        foreach (var reader in _readers.Concat(_pathReaders))
            reader?.Dispose();
        _readers = [];
        _pathReaders = [];
        _group?.Dispose();
        _group = null;
    }

    private void OpenLists(RowGroupReader group)
    {
        _lists = new ParquetLists?[_columns.Count];
        _rowBytes = 1;
        foreach (var (i, column) in _columns.Index())
        {
            if (column is not { Column.Kind: ColumnKind.Tensor, Constant: null })
                continue;

            var size = column.Type.Kind is ColumnKind.Number ? sizeof(float) : sizeof(long);
            _lists[i] = new ParquetLists(
                _readers[i]!,
                column.Type.Coding is ParquetCoding.Unsigned,
                (int)(_options.MaxBytesPerValue / size)
            );
            using var chunk = group.MetaData.GetColumnChunkMetaData(column.Ordinal);
            _rowBytes += Math.Clamp(chunk.NumValues / Math.Max(1, _left), 0, int.MaxValue) * size;
        }
    }

    private void Repeat(Action<ParquetCells, int> store, int index, int rows)
    {
        for (var row = 0; row < rows; row++)
            store(_cells[index], row);
    }

    private void ReadTensors(ParquetLists lists, int index, int rows)
    {
        for (var row = 0; row < rows; row++)
        {
            _buffer.Columns[index].Tensors![row] = lists.ReadRow();
            if (lists.Problem is { } problem)
                throw CreateError(_columns[index], row, $"has {problem}");
        }
    }

    private void ReadComposed(IEnumerator<string?> texts, int index, int rows)
    {
        for (var row = 0; row < rows; row++)
        {
            var text = texts.MoveNext() ? texts.Current : throw TooFewRows();
            if (text?.Length > _options.MaxTextLength)
                throw CreateError(
                    _columns[index],
                    row,
                    Invariant(
                        $"has more than {_options.MaxTextLength} characters (Data:{nameof(DataOptions.MaxTextLength)})"
                    )
                );

            _buffer.Columns[index].Texts![row] = text is "" ? null : text;
        }
    }

    private void ReadImages(int index, int rows)
    {
        var name = _columns[index].Column.Name;
        if (ImagesOf?.Invoke(name) is not { } images)
            return;
        for (var row = 0; row < rows; row++)
        {
            // The row is dropped later, but its image would stay in the dataset's pack.
            if (_file.DeletedRows?.Contains(RowsRead + row) is true)
            {
                ParquetImages.SkipNext(_readers[index]!, _pathReaders[index]);
                continue;
            }

            _buffer.Columns[index].Texts![row] = ParquetImages.ReadNext(
                _readers[index]!,
                _pathReaders[index],
                images,
                Invariant($"{_file.Name}, row {RowsRead + row + 1}, column '{name}'")
            );
        }
    }

    private void ReadColumn(int index, int rows)
    {
        var column = _columns[index];
        var vectors = _buffer.Columns[index].Vectors;
        var isUnsigned = column.Type.Coding is ParquetCoding.Unsigned;
        switch (_readers[index])
        {
            case null:
                for (var row = 0; row < rows; row++)
                    _cells[index].Store(column.Range!.ValueAt(RowsRead + row), row);
                break;
            case ColumnReader<int> reader when vectors is not null:
                ReadVectors(reader, column, rows, v => isUnsigned ? (double)(uint)v : v, vectors);
                break;
            case ColumnReader<long> reader when vectors is not null:
                ReadVectors(reader, column, rows, v => isUnsigned ? (double)(ulong)v : v, vectors);
                break;
            case ColumnReader<float> reader when vectors is not null:
                ReadVectors(reader, column, rows, v => v, vectors);
                break;
            case ColumnReader<double> reader when vectors is not null:
                ReadVectors(reader, column, rows, v => v, vectors);
                break;
            case ColumnReader<FixedLenByteArray> reader
                when _buffer.Columns[index].Pixels is { } pixels:
                var width = ShardSchema.Width(column.Column);
                Read(reader, index, rows, (_, v, row) =>
                    Bytes(v.Pointer, width).CopyTo(pixels.AsSpan(row * width))
                );
                break;
            case ColumnReader<bool> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store(v, row));
                break;
            case ColumnReader<int> reader when isUnsigned:
                Read(reader, index, rows, (cells, v, row) => cells.Store((long)(uint)v, row));
                break;
            case ColumnReader<int> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store((long)v, row));
                break;
            case ColumnReader<long> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store(v, row));
                break;
            case ColumnReader<Int96> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store(v, row));
                break;
            case ColumnReader<float> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store((double)v, row));
                break;
            case ColumnReader<double> reader:
                Read(reader, index, rows, (cells, v, row) => cells.Store(v, row));
                break;
            case ColumnReader<FixedLenByteArray> reader:
                var length = _file.Reader.FileMetaData.Schema.Column(column.Ordinal).TypeLength;
                Read(reader, index, rows, (cells, v, row) =>
                    cells.Store(Bytes(v.Pointer, length), row)
                );
                break;
            case ColumnReader<ByteArray> reader when column.Type.Coding == ParquetCoding.Decimal:
                Read(reader, index, rows, (cells, v, row) =>
                    cells.Store(Bytes(v.Pointer, v.Length), row)
                );
                break;
            default:
                Read((ColumnReader<ByteArray>)_readers[index]!, index, rows, (cells, v, row) =>
                    cells.StoreText(Text(Bytes(v.Pointer, v.Length), column, row), row)
                );
                break;
        }
    }

    private void Read<T>(
        ColumnReader<T> reader,
        int column,
        int rows,
        Action<ParquetCells, T, int> store
    )
        where T : unmanaged
    {
        var cells = _cells[column];
        var there = _columns[column].MaxDefinitionLevel;
        var numbers = _buffer.Columns[column].Numbers;
        var got = new T[Math.Min(rows, ValuesPerRead)];
        for (var read = 0; read < rows; )
        {
            var wanted = Math.Min(rows - read, ValuesPerRead);
            var levels = there == 0 ? default : _levels.AsSpan(0, wanted);
            reader.SkipEmptyPages();
            var count = Advance(reader.ReadBatch(wanted, levels, default, got, out _));
            for (int i = 0, value = 0; i < count; i++)
            {
                if (!levels.IsEmpty && levels[i] != there)
                {
                    cells.StoreMissing(read + i);
                    continue;
                }

                var cell = got[value++];
                if (cell is double number && double.IsFinite(number) && numbers is not null)
                    numbers[read + i] = number;
                else
                    store(cells, cell, read + i);
            }
            read += count;
        }
    }

    private void ReadVectors<T>(
        ColumnReader<T> reader,
        ParquetColumn column,
        int rows,
        Func<T, double> convert,
        float[] vectors
    )
        where T : unmanaged
    {
        var width = ShardSchema.Width(column.Column);
        var total = rows * width;
        var values = new T[total];
        var definitions = new short[total];
        var repetitions = new short[total];
        for (var read = 0; read < total; )
        {
            reader.SkipEmptyPages();
            var count = Advance(
                reader.ReadBatch(
                    total - read,
                    definitions.AsSpan(0, total - read),
                    repetitions.AsSpan(0, total - read),
                    values,
                    out var there
                )
            );
            for (var i = 0; i < count; i++)
            {
                var (row, element) = Math.DivRem(read + i, width);
                if (repetitions[i] == 0 != (element == 0))
                    throw CreateError(
                        column,
                        row,
                        Invariant(
                            $"has a list of {(repetitions[i] == 0 ? "fewer" : "more")} than {width} numbers"
                        )
                    );
                if (definitions[i] != column.MaxDefinitionLevel)
                    throw CreateError(
                        column,
                        row,
                        Invariant($"is missing some of its {width} numbers")
                    );
            }
            for (var i = 0; i < there; i++)
            {
                var value = convert(values[i]);
                vectors[read + i] = (float)value;
                var stored = vectors[read + i];
                if (!float.IsFinite(stored))
                    throw CreateError(
                        column,
                        (read + i) / width,
                        Invariant($"has a list that contains {value}")
                    );
                if (
                    column.Column.Datatype is TensorColumns.Integers
                    && Math.Abs(value) >= TensorColumns.ExactFloatLimit
                )
                    throw CreateError(
                        column,
                        (read + i) / width,
                        "has integers that a vector would round"
                    );
                if (IsRoundedInteger(column, value, stored))
                    _rounded.TryAdd(column.Column.Name, RowsRead + ((read + i) / width) + 1);
            }
            read += count;
        }
    }

    // Above 2^53, every double is an integer, and a 64-bit integer may have been rounded on its way to the double.
    private static bool IsRoundedInteger(ParquetColumn column, double value, float stored) =>
        Math.Abs(value) >= LargestExactDouble
            ? column.Type.Kind is ColumnKind.Integer
            : stored != value && double.IsInteger(value);

    private string Text(ReadOnlySpan<byte> utf8, ParquetColumn column, int row)
    {
        if (utf8.Length > _options.MaxTextLength)
            throw CreateError(column, row, DescribeUnreadable(utf8));

        // Looking for the replacement of invalid bytes is quicker than validating every cell.
        var text = _texts.Get(utf8);
        return text.Contains(InvalidCharacter, StringComparison.Ordinal) && !Utf8.IsValid(utf8)
            ? throw CreateError(column, row, DescribeUnreadable(utf8))
            : text;
    }

    private string DescribeUnreadable(ReadOnlySpan<byte> utf8) =>
        Utf8.IsValid(utf8)
            ? Invariant(
                $"has a string of {utf8.Length} bytes, which exceeds the limit of {_options.MaxTextLength} (Data:{nameof(DataOptions.MaxTextLength)})"
            )
            : $"has {utf8.Length} bytes that are not valid UTF-8";

    private static unsafe ReadOnlySpan<byte> Bytes(IntPtr pointer, int length) =>
        new((void*)pointer, length);

    private UnreadColumnException CreateError(ParquetColumn column, int row, string what) =>
        new(column.Column.Name, Invariant($"row {RowsRead + row + 1} {what}"));

    private int Advance(long read) => read > 0 ? (int)read : throw TooFewRows();

    private InvalidInputException TooFewRows() =>
        new(
            Invariant(
                $"{_file.Name}: the Parquet footer declares {Rows} rows, but the file contains fewer."
            )
        );
}
