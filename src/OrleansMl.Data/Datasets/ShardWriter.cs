using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using ParquetSharp;
using Utf8Encoding = System.Text.Encoding;

namespace OrleansMl.Data.Datasets;

/// <summary>Writes one shard file, one row group per batch. Not thread-safe.</summary>
internal sealed class ShardWriter : IDisposable
{
    private readonly IReadOnlyList<DatasetColumn> _schema;
    private readonly ParquetFileWriter _writer;
    private readonly bool _withLines;
    private readonly ColumnEncoder _encoder = new();
    private ByteArray[] _texts = [];
    private int[] _splits = [];

    /// <param name="withLines">Whether to store each row's source file and line.</param>
    public ShardWriter(string path, IReadOnlyList<DatasetColumn> schema, bool withLines = false)
    {
        // User columns with these names take precedence.
        _withLines =
            withLines
            && schema.All(c =>
                c.Name is not (DatasetSplits.LineColumnName or DatasetSplits.FileColumnName)
            );
        _schema = schema;
        Path = path;
        using var root = ShardSchema.Create(schema, _withLines);
        using var properties = ShardSchema.CreateProperties(schema, _withLines);
        _writer = new ParquetFileWriter(path, root, properties);
    }

    public string Path { get; }

    public long Rows { get; private set; }

    /// <summary>Bytes of the values written, before compression.</summary>
    public long ValueBytes { get; private set; }

    public void Write(DatasetBatch batch)
    {
        if (_splits.Length < batch.Rows)
            _splits = new int[batch.Rows];
        using var group = _writer.AppendRowGroup();
        for (var i = 0; i < _schema.Count; i++)
        {
            using var writer = group.NextColumn();
            ValueBytes += _encoder.Write(writer, _schema[i], batch.Columns[i], batch.Rows);
        }
        if (_withLines)
            WriteLines(group, batch);
        for (var row = 0; row < batch.Rows; row++)
            _splits[row] = batch.Splits[row];
        using (var writer = (ColumnWriter<int>)group.NextColumn())
            writer.WriteBatch(_splits.AsSpan(0, batch.Rows));
        Rows += batch.Rows;
    }

    /// <summary>Writes the footer; without it the file can't be read.</summary>
    public void Close() => _writer.Close();

    public void Dispose() => _writer.Dispose();

    private unsafe void WriteLines(RowGroupWriter group, DatasetBatch batch)
    {
        using (var lines = (ColumnWriter<long>)group.NextColumn())
            lines.WriteBatch(batch.Lines.AsSpan(0, batch.Rows));
        if (_texts.Length < batch.Rows)
            _texts = new ByteArray[batch.Rows];
        var name = Utf8Encoding.UTF8.GetBytes(batch.File ?? "");
        fixed (byte* start = name)
        {
            _texts.AsSpan(0, batch.Rows).Fill(new ByteArray((IntPtr)start, name.Length));
            using var files = (ColumnWriter<ByteArray>)group.NextColumn();
            files.WriteBatch(_texts.AsSpan(0, batch.Rows));
        }
    }
}
