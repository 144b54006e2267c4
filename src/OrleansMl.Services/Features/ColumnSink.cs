using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Features;

namespace OrleansMl.Services.Features;

/// <summary>Writes feature values into columns, one row at a time.</summary>
internal struct ColumnSink(ColumnBatch[] columns) : IFeatureSink
{
    public int Row { get; set; }

    /// <summary>Allocates a feature's column. A vector that is not found stays zero, and is marked as missing.</summary>
    public static ColumnBatch Allocate(DatasetColumn column, int rows) =>
        column.Kind is ColumnKind.Vector
            ? new ColumnBatch
            {
                Vectors = new float[rows * column.Shape[0]],
                Missing = new bool[rows],
            }
            : ColumnBatch.Of(column.Kind, rows);

    public readonly void Number(int place, double value) => columns[place].Numbers![Row] = value;

    public readonly void Integer(int place, long value) => columns[place].Integers![Row] = value;

    public readonly void Boolean(int place, bool value) => columns[place].Booleans![Row] = value;

    public readonly void Text(int place, ReadOnlySpan<byte> utf8)
    {
        if (columns[place] is not { Vectors: { } vectors, Missing.Length: var rows })
        {
            columns[place].Texts![Row] = Encoding.UTF8.GetString(utf8);
            return;
        }

        // A view stores a vector as a JSON array.
        var reader = new Utf8JsonReader(utf8);
        reader.Read();
        var width = vectors.Length / rows;
        foreach (ref var element in vectors.AsSpan(Row * width, width))
            element =
                reader.Read() && reader.TokenType is JsonTokenType.Number
                    ? reader.GetSingle()
                    : float.NaN;
    }

    public readonly void Missing(int place) => columns[place].SetMissing(Row);
}
