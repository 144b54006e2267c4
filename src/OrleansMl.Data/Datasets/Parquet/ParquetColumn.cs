using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A column of a Parquet file: what it holds there and what it becomes here.</summary>
/// <param name="Column">Its name, kind and shape in the dataset.</param>
/// <param name="Ordinal">Its number in the file.</param>
/// <param name="Type">The type of its values; of a list, of the elements.</param>
/// <param name="MaxDefinitionLevel">The level of a value that is there.</param>
internal sealed record ParquetColumn(
    DatasetColumn Column,
    int Ordinal,
    ParquetType Type,
    short MaxDefinitionLevel
)
{
    /// <summary>The source of the values of a column that the file does not store.</summary>
    public PandasRangeIndex? Range { get; init; }

    /// <summary>The number of the column with the file names of embedded images, if there is one.</summary>
    public int? PathOrdinal { get; init; }

    /// <summary>The names that replace the integers when the column is read as text.</summary>
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>Whether a decimal must keep all its digits, as in imports through a connection.</summary>
    public bool IsExact { get; init; }

    /// <summary>The same column as another kind; null where its values are none of that.</summary>
    public ParquetColumn? As(ColumnKind kind)
    {
        var found = Column.Kind;
        if (
            found is ColumnKind.Text or ColumnKind.ImageFile
            && kind is ColumnKind.Image or ColumnKind.ImageFile
        )
            return this;
        var fits =
            found == kind
            || Type.IsEmpty && ColumnText.IsScalar(kind)
            || (found, kind) == (ColumnKind.Integer, ColumnKind.Number)
            || (Type.Coding, kind) == (ParquetCoding.Duration, ColumnKind.Integer)
            || (kind == ColumnKind.Text && ColumnText.IsScalar(found));
        return fits
            ? this with
            {
                Column = Column with
                {
                    Kind = kind,
                    TruthWords = kind == found ? Column.TruthWords : [],
                },
            }
            : null;
    }

    public override string ToString() => DatasetSchemas.Describe(Column);
}
