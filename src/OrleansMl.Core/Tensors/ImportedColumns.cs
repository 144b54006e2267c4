using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Tensors;

/// <summary>Matches a table's columns to the inputs of an imported model that are not named after them.</summary>
public static class ImportedColumns
{
    private const int MaxNamed = 20;

    // A table with such a column and the right number of columns probably lacks one of the model's.
    private static readonly HashSet<string> NoFeatures = new(
        ["id", "index", "label", "target"],
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>Returns the name that scikit-learn's converter gives to a column's input: <c>monthly fee</c> becomes <c>monthly_fee</c>.</summary>
    public static string InputNameOf(string column)
    {
        var name = string.Concat(
            column.Select(c => char.IsLetter(c) || char.IsNumber(c) || c == '+' ? c : '_')
        );
        return name is [>= '0' and <= '9', ..] ? $"_{name}" : name;
    }

    /// <summary>Returns how many columns an input takes: k for the shape [N, k], and 1 for [N]. Null for any other shape.</summary>
    public static long? WidthOf(TensorSignature input)
    {
        ArgumentNullException.ThrowIfNull(input);
        return input.Shape switch
        {
            [< 0] => 1,
            [< 0, > 0 and var width] => width,
            _ => null,
        };
    }

    /// <summary>Returns an input that reads some columns.</summary>
    public static TensorSignature Assign(TensorSignature input, IReadOnlyList<string> columns)
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(columns);
        return columns is [var only]
            ? input with
            {
                Column = only == input.Name ? null : only,
            }
            : input with
            {
                Columns = columns,
            };
    }

    /// <summary>Quotes the first names of a list.</summary>
    public static string Quote(IReadOnlyList<string> names)
    {
        ArgumentNullException.ThrowIfNull(names);
        return string.Join(", ", names.Take(MaxNamed).Select(name => $"'{name}'"))
            + (names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "");
    }

    /// <summary>Whether an input belongs to an imported model and no columns were named for it.</summary>
    internal static bool IsUnassigned(TensorSignature input) =>
        input is { Dimensions: not null, Column: null, Columns: null, Optional: false };

    /// <summary>Returns the signature with the table's columns assigned to its inputs, and a sentence about those not matched by their exact name.</summary>
    /// <exception cref="InvalidInputException">The match is ambiguous.</exception>
    internal static (ModelSignature Signature, string? Note) Match(
        ModelSignature signature,
        RowSource table
    )
    {
        // A vector column holds all of a packed input.
        var vectors = table
            .Schema.Where(column => column.Shape.Count > 0)
            .Select(column => column.Name)
            .ToHashSet();
        if (
            signature.Inputs.Any(input => input.Columns is not null && vectors.Contains(input.Name))
        )
            return (
                signature with
                {
                    Inputs =
                    [
                        .. signature.Inputs.Select(input =>
                            vectors.Contains(input.Name) ? input with { Columns = null } : input
                        ),
                    ],
                },
                null
            );

        if (!signature.Inputs.Any(IsUnassigned))
            return (signature, null);

        var byInputName = table.Schema.ToLookup(column => InputNameOf(column.Name));
        if (
            signature.Inputs.Where(input => !input.Optional).ToList() is [var only]
            && IsUnassigned(only)
            && WidthOf(only) is { } width
            && !vectors.Contains(only.Name)
            && (
                width > 1
                || !(
                    byInputName.Contains(only.Name)
                    || table.Schema.Any(column => column.Name == only.Name)
                )
            )
        )
            return MatchByOrder(signature, only, width, table);

        return MatchByName(signature, table, byInputName);
    }

    private static (ModelSignature, string?) MatchByName(
        ModelSignature signature,
        RowSource table,
        ILookup<string, DatasetColumn> byInputName
    )
    {
        var exact = table.Schema.Select(column => column.Name).ToHashSet();
        var inputs = signature.Inputs.ToList();
        List<string> renamed = [];
        foreach (var (i, input) in signature.Inputs.Index())
        {
            List<string> columns = [.. byInputName[input.Name].Select(column => column.Name)];
            if (!IsUnassigned(input) || exact.Contains(input.Name) || columns.Count == 0)
                continue;
            if (columns.Count > 1)
                throw new InvalidInputException(
                    $"The columns {Quote(columns)} of {table.Name} all match the model's input '{input.Name}'. Rename the columns so that only one matches, or import the model with --columns."
                );

            inputs[i] = Assign(input, columns);
            renamed.Add($"'{columns[0]}' is the input '{input.Name}'");
        }

        return renamed.Count == 0
            ? (signature, null)
            : (
                signature with
                {
                    Inputs = inputs,
                },
                $"Columns were matched to the model's inputs by name: {string.Join(", ", renamed.Take(MaxNamed))}{(renamed.Count > MaxNamed ? ", and so on" : "")}."
            );
    }

    private static (ModelSignature, string?) MatchByOrder(
        ModelSignature signature,
        TensorSignature input,
        long width,
        RowSource table
    )
    {
        var targets = signature
            .Outputs.Select(output => output.Column)
            .Append(table.Target)
            .ToHashSet();
        List<string> columns =
        [
            .. table
                .Schema.Where(column => !table.IsFile || column.Kind is not ColumnKind.Tensor)
                .Select(column => column.Name)
                .Where(name => !targets.Contains(name)),
        ];
        if (FindOrderObstacle(columns, width, table) is { } obstacle)
            throw new InvalidInputException(
                $"The model's input '{input.Name}' has no matching column. The input takes {width} {(width == 1 ? "value" : "values")} per row, but {obstacle}. Import the model again, listing its input columns in the order used for training: oml model import MODEL FILE --columns A,B,…"
            );

        return (
            signature with
            {
                Inputs = [Assign(input, columns), .. signature.Inputs.Skip(1)],
            },
            width == 1
                ? $"The column '{columns[0]}' was used for the model's only input '{input.Name}'."
                : $"The model has no column names, so its input '{input.Name}' was filled with the columns of {table.Name} in this order: {Quote(columns)}. If the model was trained with a different column order, import the model with --columns."
        );
    }

    private static string? FindOrderObstacle(List<string> columns, long width, RowSource table)
    {
        if (columns.Count != width)
            return $"{table.Name} has {columns.Count}: {Quote(columns)}";
        if (columns.Find(NoFeatures.Contains) is { } suspect)
            return $"the column '{suspect}' of {table.Name} does not look like a feature";
        return table.AllowsOrder ? null : "this operation does not match columns by their order";
    }
}
