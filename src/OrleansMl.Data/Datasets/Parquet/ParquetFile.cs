using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Data.Datasets.Lakes.Delta;
using ParquetSharp;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Parquet;

/// <summary>An open Parquet file: which columns can be read, and why the others can't.</summary>
internal sealed class ParquetFile : IDisposable
{
    private readonly Dictionary<string, string> _leftOut = [];
    private readonly DataOptions _options;
    private readonly IReadOnlyDictionary<string, string> _metadata;

    /// <summary>Opens a file and inspects its columns.</summary>
    /// <exception cref="InvalidInputException">The file is not complete Parquet, or has too many columns or duplicate column names.</exception>
    public ParquetFile(DatasetSourceFile file, DataOptions options)
    {
        Name = file.Name;
        DeletedRows = file.Delta?.DeletedRows;
        _options = options;
        if (!File.Exists(file.Path))
            throw new InvalidInputException(
                $"{file.Name}: the file was not found or is not readable."
            );
        ParquetFileReader? reader = null;
        try
        {
            using var properties = ParquetLibrary.CreateProperties();
            reader = new ParquetFileReader(file.Path, properties);
            Reader = reader;
            Rows = reader.CountRows();
            _metadata = ParquetLibrary.ReadMetadata(reader.FileMetaData, file.Path);
            Columns = file.Delta is { } layout
                ? DeltaColumns.Map(
                    file,
                    layout,
                    reader.FileMetaData.Schema.GroupNode,
                    Find(file),
                    _leftOut
                )
                : WithMetadata(file.Path, Find(file));
        }
        catch (Exception e) when (ParquetLibrary.IsFromFile(e))
        {
            reader?.Dispose();
            throw ParquetLibrary.Unreadable(file.Name, e);
        }
        catch (InvalidInputException)
        {
            reader?.Dispose();
            throw;
        }
    }

    public string Name { get; }

    public ParquetFileReader Reader { get; }

    public long Rows { get; }

    /// <inheritdoc cref="DeltaFileLayout.DeletedRows"/>
    public RowSet? DeletedRows { get; }

    /// <summary>The columns with supported types.</summary>
    public IReadOnlyList<ParquetColumn> Columns { get; }

    /// <summary>Notes for the user about composed columns.</summary>
    public IEnumerable<string> Notes { get; private set; } = [];

    /// <summary>The skipped columns, with reasons.</summary>
    public IReadOnlyDictionary<string, string> LeftOut => _leftOut;

    public void Dispose() => Reader.Dispose();

    private List<ParquetColumn> Find(DatasetSourceFile file)
    {
        var schema = Reader.FileMetaData.Schema;
        var leaves = new List<(string[] Path, int Ordinal)>();
        for (var i = 0; i < schema.NumColumns; i++)
        {
            using var path = schema.Column(i).Path;
            leaves.Add((path.ToDotVector(), i));
        }
        var columns = leaves.GroupBy(l => l.Path[0]).ToList();
        if (columns.Count > _options.MaxColumns)
            throw new InvalidInputException(
                Invariant(
                    $"{Name}: expected at most {_options.MaxColumns} columns (Data:{nameof(DataOptions.MaxColumns)}), got {columns.Count}."
                )
            );
        var found = new List<ParquetColumn>();
        var features = new HuggingFaceFeatures(_metadata);
        var described = ColumnMetadata.Read(schema, _metadata, _options);
        foreach (var column in columns)
        {
            var parts = column.ToList();
            if (
                parts is [{ Path.Length: 1 } only]
                && described.TryGetValue(only.Ordinal, out var known)
            )
            {
                found.Add(known);
                continue;
            }
            if (ParquetImages.Find(Reader, parts, features) is { } images)
            {
                found.Add(images);
                continue;
            }
            if (parts.Count(p => p.Path.Length == 1) > 1)
                throw new InvalidInputException(
                    $"{Name}: expected unique column names, but '{column.Key}' appears {parts.Count} times."
                );
            var reason =
                parts.Count > 1
                    ? "it is a struct or a map; flatten it into separate columns"
                    : Add(found, column.Key, parts[0].Path.Length, parts[0].Ordinal);
            if (reason is not null)
                _leftOut[column.Key] = reason;
        }
        var tasks = new ParquetTaskColumns(file, schema, leaves.ToLookup(leaf => leaf.Path[0]));
        foreach (var (replaced, column) in tasks.Find(features))
        {
            _leftOut.Remove(replaced);
            found.Add(column);
        }

        Notes = tasks.Notes;
        return WithClassNames(found, features);
    }

    // Files without images keep their integer labels, which existing datasets and models expect.
    private static List<ParquetColumn> WithClassNames(
        List<ParquetColumn> columns,
        HuggingFaceFeatures features
    ) =>
        columns.Exists(column => column.Column.Kind is ColumnKind.ImageFile)
            ? columns.ConvertAll(column =>
                column.Column.Kind is ColumnKind.Integer
                    ? column with
                    {
                        ClassNames = features.FindClassNames(column.Column.Name),
                    }
                    : column
            )
            : columns;

    private List<ParquetColumn> WithMetadata(string path, List<ParquetColumn> columns)
    {
        if (_metadata.ContainsKey(ArrowDurations.SchemaKey))
            columns = ArrowCalendars.Apply(path, ArrowDurations.Apply(path, columns));

        // set_index(name, drop=False) keeps a column with the index's name.
        if (
            PandasRangeIndex.Find(_metadata) is not { } index
            || _leftOut.ContainsKey(index.Name)
            || columns.Exists(column => column.Column.Name == index.Name)
        )
            return columns;

        if (index.Length != Rows)
            _leftOut[index.Name] = Invariant(
                $"it is a pandas index of {index.Length} values, but the file has {Rows} rows"
            );
        else if (columns.Count >= _options.MaxColumns)
            _leftOut[index.Name] = Invariant(
                $"it is a pandas index, and the file already has the maximum of {_options.MaxColumns} columns"
            );
        else
            columns.Add(index.ToColumn());
        return columns;
    }

    // Returns the reason if the column is skipped.
    private string? Add(List<ParquetColumn> found, string name, int depth, int ordinal)
    {
        var descriptor = Reader.FileMetaData.Schema.Column(ordinal);
        using var logical = descriptor.FindLogicalType();
        if (logical is null)
            return "it has an unsupported logical type, such as GEOMETRY or GEOGRAPHY";

        var type = ParquetType.Of(descriptor.PhysicalType, logical);
        var isList = descriptor.MaxRepetitionLevel > 0;
        if (depth > 1 && !isList)
            return "it is a struct; flatten it into separate columns";
        if (type is null)
            return $"it has the unsupported Parquet type {descriptor.PhysicalType}{(logical is NoneLogicalType ? "" : $" ({logical.Type})")}";
        var column = new DatasetColumn { Name = name, Kind = type.Kind };
        if (isList)
        {
            var rank = descriptor.MaxRepetitionLevel;
            if (
                depth > (2 * rank) + 1
                || type.Kind is not (ColumnKind.Number or ColumnKind.Integer or ColumnKind.Boolean)
                || type.Coding is not (ParquetCoding.Plain or ParquetCoding.Unsigned)
            )
                return "it contains lists of other values than numbers or booleans";

            column = TensorColumns.Unmeasured(column) with
            {
                Datatype = type.Kind is ColumnKind.Number ? null : TensorColumns.Integers,
            };
            if (rank == 1 && type.Kind is not ColumnKind.Boolean && LengthOf(ordinal) is { } length)
            {
                if ((long)length * sizeof(float) > _options.MaxBytesPerValue)
                    return Invariant(
                        $"its lists of {length} numbers take more than {_options.MaxBytesPerValue} bytes (Data:{nameof(DataOptions.MaxBytesPerValue)})"
                    );
                column = column with { Kind = ColumnKind.Vector, Shape = [length] };
            }
        }
        else if (type.Kind is ColumnKind.Text && logical is NoneLogicalType)
        {
            // Only values show whether bytes are strings or images.
            type = type with { IsEmpty = HasOnlyNulls(ordinal) };
        }
        found.Add(new ParquetColumn(column, ordinal, type, descriptor.MaxDefinitionLevel));
        return null;
    }

    private bool HasOnlyNulls(int ordinal) =>
        Enumerable
            .Range(0, Reader.FileMetaData.NumRowGroups)
            .All(index =>
            {
                using var group = Reader.RowGroup(index);
                using var chunk = group.MetaData.GetColumnChunkMetaData(ordinal);
                using var statistics = chunk.Statistics;
                return (statistics?.NullCount ?? 0) == chunk.NumValues;
            });

    // Infers the elements per row from row group counts; each row is verified when read.
    private int? LengthOf(int ordinal)
    {
        int? length = null;
        for (var g = 0; g < Reader.FileMetaData.NumRowGroups; g++)
        {
            using var group = Reader.RowGroup(g);
            var rows = group.MetaData.NumRows;
            if (rows == 0)
                continue;
            using var chunk = group.MetaData.GetColumnChunkMetaData(ordinal);
            var values = chunk.NumValues;
            if (rows < 0 || values < rows || values % rows != 0 || values / rows > int.MaxValue)
                return null;
            if (length is { } before && before != values / rows)
                return null;
            length = (int)(values / rows);
        }

        // A missing list counts as one value.
        return length is 1 && HasOnlyNulls(ordinal) ? null : length ?? 1;
    }
}
