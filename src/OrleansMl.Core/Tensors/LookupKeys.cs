using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Core.Tensors;

/// <summary>The keys by which a request's features are looked up. They are no inputs of the model, but they say whose request it is.</summary>
public static class LookupKeys
{
    /// <summary>Ends the name of a key's tensor when an input of the key's own name cannot hold every key.</summary>
    public const string Suffix = " (key)";

    /// <summary>Returns a name without <see cref="Suffix"/>.</summary>
    public static string ColumnOf(string name) =>
        name.EndsWith(Suffix, StringComparison.Ordinal) ? name[..^Suffix.Length] : name;

    /// <summary>Returns a tensor of strings, in which a missing value is empty.</summary>
    public static InferenceTensor ToTensor(string name, IReadOnlyList<string?> values) =>
        new()
        {
            Name = name,
            Datatype = TensorDatatypes.Bytes,
            Shape = [values.Count, 1],
            Data = TensorValues.OfTexts(values.Select(value => value ?? "")),
        };

    /// <summary>Copies the keys that no input holds exactly. A key that the request omits is missing in every row, so the log keeps its columns.</summary>
    /// <param name="model">The inputs of the model's file.</param>
    /// <param name="callers">The inputs that callers may send.</param>
    /// <param name="sent">The request's tensors before the lookup.</param>
    /// <param name="rows">The number of rows.</param>
    public static IReadOnlyList<InferenceTensor> Copy(
        ModelSignature model,
        ModelSignature callers,
        IReadOnlyList<InferenceTensor> sent,
        int rows
    )
    {
        var inputs = PackedInputs.Expand(model).Inputs;
        List<InferenceTensor> keys = [];
        foreach (
            var key in callers.Inputs.SelectMany(input => input.Feature?.Keys ?? []).Distinct()
        )
        {
            var input = inputs.FirstOrDefault(each => (each.Column ?? each.Name) == key);
            if (input is { Feature: null, Datatype: "BYTES" or "INT64" or "INT32" or "BOOL" })
                continue;

            var tensor = Find(key + Suffix) ?? Find(input?.Name) ?? Find(key);
            var values =
                tensor is not null && ElementTexts.CanRead(tensor)
                    ? ElementTexts.Of(tensor, input?.Kind is ColumnKind.Date)
                    : [];
            var name = input?.Name ?? key;
            keys.Add(
                ToTensor(
                    inputs.Any(each => each.Name == name) ? name + Suffix : name,
                    values.Length == rows ? values : new string?[rows]
                )
            );
        }
        return keys;

        InferenceTensor? Find(string? name) => sent.FirstOrDefault(tensor => tensor.Name == name);
    }
}
