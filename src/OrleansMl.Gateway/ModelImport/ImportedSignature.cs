using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.ModelImport;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Applies the owner's import options to a model's signature.</summary>
internal static class ImportedSignature
{
    private const string All = "all";

    /// <exception cref="InvalidInputException">The options do not match the model.</exception>
    public static ModelSignature Of(ModelSignature signature, ModelImportOptions options)
    {
        signature = PretrainedImport.WithAuxiliaryEmbedding(signature);
        signature = ImportedTable.WithColumns(WithClasses(signature, options), options.Columns);
        signature = ImportedTable.WithTarget(signature, options.Target);
        if (options.PositiveClass is { } positive)
            signature = PositiveClasses.Record(signature, positive);
        foreach (var name in options.Missing)
            CheckMissing(signature, name);
        return signature with
        {
            Task = options.Task == "unknown" ? signature.Task : options.Task,
            Inputs =
            [
                .. signature.Inputs.Select(input =>
                    options.Missing.Contains(input.Name)
                    || (options.Missing.Contains(All) && SupportsMissingValues(input))
                        ? input with
                        {
                            AllowsMissing = true,
                            RequiredColumns = null,
                        }
                        : input
                ),
            ],
        };
    }

    /// <summary>Keeps the graph's classes, unless the owner names them or declares a regression.</summary>
    private static ModelSignature WithClasses(ModelSignature signature, ModelImportOptions options)
    {
        if (options.Task == "regression")
            signature = signature with
            {
                ClassLabels = [],
                LabelOutput = null,
                ProbabilitiesOutput = null,
            };

        var own = signature.ClassLabels;
        var given = options.Labels;
        if (given.Count == 0 || given.SequenceEqual(own))
            return signature;
        if (own.Count == 0)
        {
            CheckLabels(signature, given.Count);
            return signature with { ClassLabels = Distinct(given) };
        }

        // The graph's own names in another order would swap the classes.
        if (given.Count != own.Count || own.ToHashSet().SetEquals(given))
            throw new InvalidInputException(
                $"You passed the labels {ImportedColumns.Quote(given)}, but the model's classes are {ImportedColumns.Quote(own)}. Omit the labels to keep the model's class names. To rename the classes, give one new name per class, in the same order."
            );
        return signature with { ClassLabels = Distinct(given), ClassValues = own };
    }

    /// <summary>Appends the class index to duplicate labels, since predictions identify classes by label.</summary>
    private static string[] Distinct(IReadOnlyList<string> labels)
    {
        var several = labels
            .GroupBy(label => label, StringComparer.Ordinal)
            .Where(group => group.Skip(1).Any())
            .Select(group => group.Key)
            .ToHashSet(StringComparer.Ordinal);
        return [.. labels.Select((label, i) => several.Contains(label) ? $"{label} ({i})" : label)];
    }

    private static void CheckLabels(ModelSignature signature, int labels)
    {
        if (
            labels > 0
            && signature.Outputs.All(output =>
                output.Auxiliary
                || (output.Shape.Count > 0 && output.Shape[^1] >= 0 && output.Shape[^1] != labels)
            )
        )
            throw new InvalidInputException(
                $"You passed {labels} class labels, but no output of the model has {labels} columns. The model's outputs are {string.Join(", ", signature.Outputs.Select(output => $"'{output.Name}' [{string.Join(", ", output.Shape)}]"))}."
            );
    }

    private static void CheckMissing(ModelSignature signature, string name)
    {
        if (signature.Inputs.FirstOrDefault(input => input.Name == name) is { } found)
        {
            if (!SupportsMissingValues(found))
                throw new InvalidInputException(
                    $"The option 'missing' lists the input '{name}', but its type {found.Datatype} cannot represent missing values. FP16, BF16, FP32 and FP64 represent them as NaN, and BYTES as an empty string."
                );
        }
        else if (name != All)
        {
            throw new InvalidInputException(
                $"The option 'missing' lists '{name}', but the model has no such input. Use 'all' or one of {string.Join(", ", signature.Inputs.Select(input => $"'{input.Name}'"))}."
            );
        }
    }

    private static bool SupportsMissingValues(TensorSignature input) =>
        input.Datatype is "FP16" or "BF16" or "FP32" or "FP64" or "BYTES";
}
