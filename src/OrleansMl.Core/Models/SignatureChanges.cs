using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Models;

/// <summary>Detects breaking changes between two model versions' signatures.</summary>
public static class SignatureChanges
{
    /// <summary>
    /// Describes a breaking change as a phrase to follow the newer version's name (<c>needs the input 'weight'</c>). Returns null if every
    /// request valid for the older version is valid for the newer one and gets the same response format.
    /// </summary>
    /// <param name="served">The current signature.</param>
    /// <param name="next">The candidate signature.</param>
    public static string? Find(ModelSignature served, ModelSignature next)
    {
        ArgumentNullException.ThrowIfNull(served);
        ArgumentNullException.ThrowIfNull(next);

        served = SignatureRegistry.ForCallers(served);
        next = SignatureRegistry.ForCallers(next);
        return served
            .Inputs.Select(input => OfInput(input, Named(next.Inputs, input.Name)))
            .Concat(next.Inputs.Select(input => OfAdded(input, Named(served.Inputs, input.Name))))
            .Concat(KnowsColumns(served) && KnowsColumns(next) ? OfColumns(served, next) : [])
            .Concat(
                served.Inputs.Select(input =>
                    OfImportedColumns(input, Named(next.Inputs, input.Name))
                )
            )
            .Append(SignatureRegistry.FindChange(served, next))
            .Append(OfClasses(served.ClassLabels, next.ClassLabels))
            .Concat(
                served.Outputs.Select(output => OfOutput(output, Named(next.Outputs, output.Name)))
            )
            .FirstOrDefault(change => change is not null);
    }

    /// <summary>Describes an input that keeps its name and shape but stands for other columns, so that old requests get wrong predictions instead of errors; null if there is none.</summary>
    public static string? FindOtherColumns(ModelSignature served, ModelSignature next)
    {
        ArgumentNullException.ThrowIfNull(served);
        ArgumentNullException.ThrowIfNull(next);
        return served.Inputs.Select(Describe).FirstOrDefault(change => change is not null);

        string? Describe(TensorSignature input)
        {
            if (Named(next.Inputs, input.Name) is not { } successor)
                return null;
            if (KnowsColumns(served) && KnowsColumns(next))
                return OfColumn("input", input, served.Inputs, next.Inputs);
            return input.Columns?.Count == successor.Columns?.Count
                ? OfImportedColumns(input, successor)
                : null;
        }
    }

    /// <summary>Returns the warning to show before a version replaces another for its callers; null if they notice nothing.</summary>
    public static string? Warn(ModelVersionSnapshot served, ModelVersionSnapshot next)
    {
        ArgumentNullException.ThrowIfNull(served);
        ArgumentNullException.ThrowIfNull(next);

        return Find(served.Signature, next.Signature) is { } change
            ? $"Version {next.Id.Version} {change}, which can break callers of version {served.Id.Version}."
            : null;
    }

    // Some versions, such as imported ones, don't record their columns.
    private static bool KnowsColumns(ModelSignature signature) =>
        signature.Inputs.Any(input => input.Kind is not null);

    private static IEnumerable<string?> OfColumns(ModelSignature served, ModelSignature next) =>
        served
            .Inputs.Select(input => OfColumn("input", input, served.Inputs, next.Inputs))
            .Concat(
                served.Outputs.Select(output =>
                    OfColumn("output", output, served.Outputs, next.Outputs)
                )
            );

    /// <summary>Finds a tensor that keeps its name but changes its meaning, as <c>column_2</c> does when a file's columns are reordered.</summary>
    private static string? OfColumn(
        string role,
        TensorSignature tensor,
        IReadOnlyList<TensorSignature> served,
        IReadOnlyList<TensorSignature> next
    )
    {
        if (Named(next, tensor.Name) is not { } successor)
            return null;
        if (tensor.Tag is not null && successor.Tag is not null && tensor.Tag != successor.Tag)
            return $"uses the {role} '{tensor.Name}' for the tag '{successor.Tag}' instead of '{tensor.Tag}'";

        var before = ColumnOf(tensor);
        var after = ColumnOf(successor);
        if (before == after)
            return null;
        var isRenamed =
            ColumnNames.IsRenamedColumn(tensor.Name, before, after)
            && next.All(other => ColumnOf(other) != before)
            && served.All(other => ColumnOf(other) != after);
        return isRenamed
            ? null
            : $"uses the {role} '{tensor.Name}' for the column '{after}' instead of '{before}'";
    }

    // Callers send a packed input's values by name or by position, so both must stay.
    private static string? OfImportedColumns(TensorSignature served, TensorSignature? next) =>
        (served.Columns, next?.Columns) switch
        {
            (null, null)
                when served is { Kind: null, Column: { } before }
                    && next is { Kind: null, Column: { } after }
                    && ColumnNames.Normalize(before) != ColumnNames.Normalize(after) =>
                $"uses the input '{served.Name}' for the column '{after}' instead of '{before}'",
            (null, _) => null,
            (_, null) => $"has no column names for the input '{served.Name}'",
            var (before, after) when before.SequenceEqual(after) => null,
            _ => $"fills the input '{served.Name}' from other columns, or in another order",
        };

    private static string ColumnOf(TensorSignature tensor) => tensor.Column ?? tensor.Name;

    private static string? OfInput(TensorSignature served, TensorSignature? next) =>
        next is null ? $"has no input '{served.Name}'"
        : !IsTaken(served.Datatype, next.Datatype) || !Accepts(next, served)
            ? $"expects the input '{served.Name}' as {Form(next)} instead of {Form(served)}"
        : served.AllowsMissing && !next.AllowsMissing
            ? $"does not accept missing values in the input '{served.Name}'"
        : null;

    private static bool IsTaken(string served, string next) =>
        served == next || TensorWidening.Widens(served, next);

    private static string? OfAdded(TensorSignature next, TensorSignature? served) =>
        served is null && next is { Optional: false, IsAdded: false }
            ? $"requires the new input '{next.Name}'"
            : null;

    private static string? OfOutput(TensorSignature served, TensorSignature? next) =>
        next is null ? $"has no output '{served.Name}'"
        : next.Datatype != served.Datatype || !Accepts(WithRowsOf(next, served), next)
            ? $"returns the output '{served.Name}' as {Form(next)} instead of {Form(served)}"
        : null;

    // A stored output of an import may have the first dimension 1 that its file declares; one row still gives one row.
    // The same holds for a larger batch size that an import now makes dynamic.
    private static TensorSignature WithRowsOf(TensorSignature next, TensorSignature served) =>
        served is { Dimensions: not null, Shape: [> 0 and var rows, ..] }
        && next.Shape is [< 0, ..]
        && (rows == 1 || next.Dimensions is ["batch", ..])
            ? served with
            {
                Shape = [-1, .. served.Shape.Skip(1)],
            }
            : served;

    // Probabilities follow the class order, so reordering changes each index's meaning.
    private static string? OfClasses(IReadOnlyList<string> served, IReadOnlyList<string> next)
    {
        if (served.Count == 0 || served.SequenceEqual(next))
            return null;
        return next.Except(served).FirstOrDefault() is { } added ? $"has the new class '{added}'"
            : served.Except(next).FirstOrDefault() is { } gone ? $"lacks the class '{gone}'"
            : "lists its classes in a different order";
    }

    private static bool Accepts(TensorSignature tensor, TensorSignature given) =>
        tensor.AnyRank
        || (
            !given.AnyRank
            && tensor.Shape.Count == given.Shape.Count
            && tensor.Shape.Zip(given.Shape).All(d => d.First < 0 || d.First == d.Second)
        );

    private static TensorSignature? Named(IReadOnlyList<TensorSignature> tensors, string name) =>
        tensors.FirstOrDefault(tensor => tensor.Name == name);

    private static string Form(TensorSignature tensor) =>
        tensor.AnyRank
            ? $"{tensor.Datatype} of any shape"
            : $"{tensor.Datatype} [{string.Join(", ", tensor.Shape)}]";
}
