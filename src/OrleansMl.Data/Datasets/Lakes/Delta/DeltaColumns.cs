using System.Numerics;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Lakes;
using OrleansMl.Data.Datasets.Parquet;
using ParquetSharp.Schema;

namespace OrleansMl.Data.Datasets.Lakes.Delta;

/// <summary>Presents a data file with its table's columns: renamed, widened, completed with partition values and nulls, and without dropped ones.</summary>
internal static class DeltaColumns
{
    /// <param name="stored">The file's readable columns, by physical name.</param>
    /// <param name="leftOut">The reasons for skipping its other columns, which are replaced by those for the table's columns.</param>
    public static List<ParquetColumn> Map(
        DatasetSourceFile file,
        DeltaFileLayout layout,
        GroupNode root,
        IReadOnlyList<ParquetColumn> stored,
        Dictionary<string, string> leftOut
    )
    {
        var nodes = ListNodes(root);
        if (layout.Fields.Any(field => field.Id is not null) && nodes.TrueForAll(n => n.Id < 0))
            throw new InvalidInputException(
                $"{file.Name}: the table maps its columns by ID, but this file has no field IDs."
            );

        RequireSharedColumn(file, layout, nodes);
        var reasons = new Dictionary<string, string>(leftOut);
        leftOut.Clear();
        var byName = stored.ToLookup(column => column.Column.Name);
        List<ParquetColumn> columns = [];
        foreach (var field in layout.Fields)
        {
            var physical = nodes.Find(node => Matches(field, node.Name, node.Id)).Name;
            var column = byName[physical ?? ""].FirstOrDefault();
            if (column?.Column.Kind is ColumnKind.ImageFile && field.Type is "binary" or "struct")
                columns.Add(Rename(column, field));
            else if (DeltaTypes.Of(field.Type) is not { } type)
                leftOut[field.Name] = $"it has the unsupported Delta Lake type {field.Type}";
            else if (layout.PartitionValues.TryGetValue(field.Name, out var text))
                columns.Add(Repeat(field, type, DeltaTypes.Parse(field, text, file.Name)));
            else if (physical is null)
                columns.Add(Repeat(field, type, value: null));
            else if (column is not null)
                columns.Add(Convert(column, field, type, file.Name));
            else
                leftOut[field.Name] = reasons.GetValueOrDefault(physical, "it is nested");
        }
        return columns;
    }

    // Only column mapping lets a table drop columns without rewriting its files, so this log would give nothing but nulls.
    private static void RequireSharedColumn(
        DatasetSourceFile file,
        DeltaFileLayout layout,
        List<(string Name, int Id)> nodes
    )
    {
        if (
            nodes.Count > 0
            && layout.Fields.Count > layout.PartitionValues.Count
            && layout.Fields.All(field =>
                field.PhysicalName == field.Name
                && !nodes.Exists(node => Matches(field, node.Name, node.Id))
            )
        )
            throw new InvalidInputException(
                $"{file.Name}: expected columns of the Delta Lake table, got only others, such as '{nodes[0].Name}'. If the table maps its columns, its protocol must list the feature columnMapping."
            );
    }

    private static ParquetColumn Rename(ParquetColumn column, DeltaField field) =>
        column with
        {
            Column = column.Column with { Name = field.Name },
        };

    private static bool Matches(DeltaField field, string name, int id) =>
        field.Id is { } wanted
            ? id == wanted
            : name.Equals(field.PhysicalName, StringComparison.OrdinalIgnoreCase);

    private static List<(string Name, int Id)> ListNodes(GroupNode root)
    {
        List<(string, int)> nodes = [];
        for (var i = 0; i < root.FieldCount; i++)
        {
            using var node = root.Field(i);
            nodes.Add((node.Name, node.FieldId));
        }
        return nodes;
    }

    private static ParquetColumn Convert(
        ParquetColumn column,
        DeltaField field,
        ParquetType type,
        string file
    )
    {
        if (column.Type.IsEmpty)
            return Repeat(field, type, value: null);

        var renamed = Rename(column, field);
        return (column.Column.Kind, type.Kind) switch
        {
            var (found, wanted) when found == wanted => renamed,
            (ColumnKind.Vector, ColumnKind.Tensor) => renamed,
            (ColumnKind.Integer, ColumnKind.Number) => renamed.As(ColumnKind.Number)!,
            _ => throw new InvalidInputException(
                $"{file}: column '{field.Name}' has the type {field.Type} in the Delta Lake table, but {column} in this file."
            ),
        };
    }

    private static ParquetColumn Repeat(DeltaField field, ParquetType type, object? value)
    {
        // Other files show whether the bytes are strings or images.
        if (value is null && field.Type is "binary")
            type = type with { IsEmpty = true };

        var column = ParquetColumn.Absent(new() { Name = field.Name, Kind = type.Kind }, type);
        return value switch
        {
            string text => column with { Constant = (cells, row) => cells.StoreText(text, row) },
            long integer => column with { Constant = (cells, row) => cells.Store(integer, row) },
            double number => column with { Constant = (cells, row) => cells.Store(number, row) },
            bool flag => column with { Constant = (cells, row) => cells.Store(flag, row) },
            BigInteger unscaled when unscaled.ToByteArray(isBigEndian: true) is var bytes =>
                column with
                {
                    Constant = (cells, row) => cells.Store(bytes, row),
                },
            _ => column,
        };
    }
}
