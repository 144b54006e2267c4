using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>A Parquet column and the dataset column it maps to.</summary>
/// <param name="Column">The name, kind and shape in the dataset.</param>
/// <param name="Ordinal">The column's index in the file.</param>
/// <param name="Type">The value type, or the element type for a list.</param>
/// <param name="MaxDefinitionLevel">The definition level of a non-null value.</param>
internal sealed record ParquetColumn(
    DatasetColumn Column,
    int Ordinal,
    ParquetType Type,
    short MaxDefinitionLevel
)
{
    /// <summary>The source of the values of a column that the file does not store.</summary>
    public PandasRangeIndex? Range { get; init; }

    /// <summary>The values of a text column that is composed from nested ones.</summary>
    public IEnumerable<string?>? Composed { get; init; }

    /// <summary>Stores the one value of a column that the file does not store, in a row of the batch.</summary>
    public Action<ParquetCells, int>? Constant { get; init; }

    /// <summary>The number of the column with the file names of embedded images, if there is one.</summary>
    public int? PathOrdinal { get; init; }

    /// <summary>The names that replace the integers when the column is read as text.</summary>
    public IReadOnlyList<string>? ClassNames { get; init; }

    /// <summary>Names a pandas period by its ordinal when the column is read as text.</summary>
    public Func<long, string>? WritePeriod { get; init; }

    /// <summary>Whether a decimal or integer must keep all its digits, because the user did not ask for rounding.</summary>
    public bool IsExact { get; init; }

    /// <summary>Whether a decimal's text keeps its trailing zeros. Stored categories and pseudonyms have them only if they came from a bucket.</summary>
    public bool KeepsScale { get; init; }

    /// <summary>Creates a column that the file lacks, so that its values are missing.</summary>
    public static ParquetColumn Absent(DatasetColumn column, ParquetType type) =>
        new(
            column.Kind is ColumnKind.Tensor ? TensorColumns.Unmeasured(column) : column,
            Ordinal: -1,
            type,
            MaxDefinitionLevel: 0
        )
        {
            Constant = (cells, row) => cells.StoreMissing(row),
        };

    /// <summary>Reinterprets the column as another kind; null if its values are incompatible.</summary>
    public ParquetColumn? As(ColumnKind kind)
    {
        var found = Column.Kind;
        if (
            found is ColumnKind.Text or ColumnKind.ImageFile
            && kind is ColumnKind.Image or ColumnKind.ImageFile
        )
            return this;
        if ((found, kind) is (ColumnKind.Vector, ColumnKind.Tensor))
            return this with { Column = TensorColumns.Unmeasured(Column) };
        var fits =
            found == kind
            || Type.IsEmpty && ColumnText.IsScalar(kind)
            || (found, kind) == (ColumnKind.Integer, ColumnKind.Number)
            || (Type.Coding, kind) == (ParquetCoding.Duration, ColumnKind.Integer)
            || (WritePeriod is not null && kind is ColumnKind.Integer)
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
