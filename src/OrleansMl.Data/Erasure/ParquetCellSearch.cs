using System.Globalization;
using System.Runtime.InteropServices;
using OrleansMl.Core.Erasure;
using OrleansMl.Data.Datasets.Parquet;
using ParquetSharp;

namespace OrleansMl.Data.Erasure;

/// <summary>Decompresses the string and numeric columns of any Parquet file, including nested ones.</summary>
internal sealed class ParquetCellSearch : IParquetCells
{
    private const int BatchSize = 1_024;

    public bool Any(string path, Func<string, string, bool> matches)
    {
        try
        {
            using var file = new ParquetFileReader(path);
            for (var index = 0; index < file.FileMetaData.NumRowGroups; index++)
            {
                using var group = file.RowGroup(index);
                for (var column = 0; column < file.FileMetaData.NumColumns; column++)
                {
                    using var reader = group.Column(column);
                    var name = reader.ColumnDescriptor.Name;
                    if (Read(reader).Any(cell => matches(name, cell)))
                        return true;
                }
            }
            return false;
        }
        catch (ParquetException error)
        {
            throw new InvalidDataException("The Parquet file is damaged or encrypted.", error);
        }
    }

    private static IEnumerable<string> Read(ColumnReader reader) =>
        reader switch
        {
            ColumnReader<ByteArray> texts => Read(texts, text =>
                text.Length == 0 ? "" : Marshal.PtrToStringUTF8(text.Pointer, text.Length)
            ),
            ColumnReader<long> integers => Read(integers, value =>
                value.ToString(CultureInfo.InvariantCulture)
            ),
            ColumnReader<int> integers => Read(integers, value =>
                value.ToString(CultureInfo.InvariantCulture)
            ),
            // pandas stores integers this way if one is missing.
            ColumnReader<double> numbers => Read(numbers, value =>
                value.ToString("R", CultureInfo.InvariantCulture)
            ),
            _ => [],
        };

    private static IEnumerable<string> Read<T>(ColumnReader<T> reader, Func<T, string> format)
        where T : unmanaged
    {
        var values = new T[BatchSize];
        var definitions = new short[BatchSize];
        var repetitions = new short[BatchSize];
        while (reader.SkipEmptyPages())
        {
            reader.ReadBatch(BatchSize, definitions, repetitions, values, out var count);
            for (var i = 0; i < count; i++)
                yield return format(values[i]);
        }
    }
}
