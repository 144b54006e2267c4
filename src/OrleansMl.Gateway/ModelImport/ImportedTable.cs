using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Records in an imported model's signature which table columns it reads and which one it predicts.</summary>
internal static class ImportedTable
{
    /// <summary>Assigns columns to the inputs: by name if every input is named after one, otherwise in order.</summary>
    /// <exception cref="InvalidInputException">The columns do not fit the inputs.</exception>
    public static ModelSignature WithColumns(
        ModelSignature signature,
        IReadOnlyList<string> columns
    )
    {
        if (columns.Count == 0)
            return signature;
        if (columns.Any(column => column.Length == 0))
            throw new InvalidInputException("columns: expected column names, got an empty one.");
        if (
            columns.CountBy(column => column).FirstOrDefault(pair => pair.Value > 1).Key is
            { } twice
        )
            throw new InvalidInputException($"columns: '{twice}' is listed twice.");

        List<TensorSignature> inputs = [.. signature.Inputs.Where(input => !input.Optional)];
        // A file may leave the number of columns open.
        if (inputs is [{ Shape: [< 0, < 0] } open])
            inputs[0] = open with { Shape = [-1, columns.Count] };

        var widths = inputs.ConvertAll(WidthOf);
        if (widths.Sum() != columns.Count)
            throw new InvalidInputException(
                $"columns: expected {widths.Sum()} column names for the model's {(inputs.Count == 1 ? "input" : "inputs")} {ImportedColumns.Quote(inputs.ConvertAll(input => input.Name))}, got {columns.Count}. List the columns that the model was trained on, in training order, without the target."
            );

        return signature with
        {
            Inputs = [.. Assign(inputs, widths, columns), .. signature.Inputs.Skip(inputs.Count)],
        };
    }

    /// <summary>Names the column with the true values of the model's prediction.</summary>
    /// <exception cref="InvalidInputException">No output predicts a single column.</exception>
    public static ModelSignature WithTarget(ModelSignature signature, string? target)
    {
        if (target is null)
            return signature;
        if (
            PackedInputs
                .Expand(signature)
                .Inputs.Any(input => (input.Column ?? input.Name) == target)
        )
            throw new InvalidInputException(
                $"target: '{target}' is one of the model's input columns, so it cannot also be the target."
            );

        var predicted = signature.Outputs.FirstOrDefault(output =>
            output.Name == signature.LabelOutput
        )
            ?? signature.Outputs.FirstOrDefault(output => output.Shape is [_] or [_, 1])
            ?? signature.Outputs.FirstOrDefault(output =>
                output.Shape is [_, var width] && width == signature.ClassLabels.Count
            )
            ?? throw new InvalidInputException(
                $"target: none of the model's outputs can be compared with the column '{target}'. Expected an output with one value per row. If the model returns one score per class, pass the class names with --labels. For a vector target, omit the target, and name its column when you train."
            );
        return signature with
        {
            Outputs =
            [
                .. signature.Outputs.Select(output =>
                    output.Name == predicted.Name ? output with { Column = target } : output
                ),
            ],
        };
    }

    private static long WidthOf(TensorSignature input) =>
        ImportedColumns.WidthOf(input)
        ?? throw new InvalidInputException(
            $"columns: the input '{input.Name}' cannot take table columns, because its shape is [{string.Join(", ", input.Shape)}]. Expected [N] for one column or [N, k] for k columns. The batch dimension N must be dynamic or have size 1."
        );

    private static IEnumerable<TensorSignature> Assign(
        List<TensorSignature> inputs,
        List<long> widths,
        IReadOnlyList<string> columns
    )
    {
        var byInputName = columns.ToLookup(ImportedColumns.InputNameOf);
        var exact = columns.ToHashSet();
        var named = inputs.ConvertAll(input =>
            exact.Contains(input.Name) ? input.Name : byInputName[input.Name].FirstOrDefault()
        );
        if (inputs.Count == columns.Count && !named.Contains(null))
            return inputs.Zip(named, (input, column) => ImportedColumns.Assign(input, [column!]));

        List<TensorSignature> assigned = [];
        var next = 0;
        foreach (var (input, width, name) in inputs.Zip(widths, named))
        {
            List<string> own = [.. columns.Skip(next).Take((int)width)];
            if (name is not null && !own.Contains(name))
                throw new InvalidInputException(
                    $"columns: '{name}' is listed in the wrong position. This column belongs to the model's input '{input.Name}'. List the columns in the order of the inputs: {ImportedColumns.Quote(inputs.ConvertAll(other => other.Name))}."
                );
            assigned.Add(ImportedColumns.Assign(input, own));
            next += own.Count;
        }
        return assigned;
    }
}
