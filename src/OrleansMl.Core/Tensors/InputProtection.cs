using System.Globalization;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Datasets.PersonalData;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.PersonalData;

namespace OrleansMl.Core.Tensors;

/// <summary>Pseudonymizes and redacts a version's inputs, lookup keys and kept columns as the import of its training data did. Immutable.</summary>
/// <param name="columns">The result of <see cref="FindColumns"/>.</param>
/// <param name="key">The secret key of the pseudonyms.</param>
/// <param name="hashesAsWritten">Whether the import hashed values without normalizing them.</param>
public sealed class InputProtection(
    ModelSignature signature,
    IReadOnlyDictionary<string, PersonalDataAction> columns,
    ReadOnlyMemory<byte> key,
    bool hashesAsWritten
)
{
    /// <summary>Returns whether a version reads strings or keys, which may be protected.</summary>
    public static bool MayApply(ModelSignature signature) => ColumnsOf(signature).Any();

    /// <summary>Finds the protected columns of a version and its training data.</summary>
    /// <param name="training">Its training data; null if that is unknown.</param>
    public static IReadOnlyDictionary<string, PersonalDataAction> FindColumns(
        ModelSignature signature,
        DatasetManifest? training
    )
    {
        // A derived dataset, such as one of outcomes or labels, records no actions, but pseudonyms show in its values.
        var samples = (training?.Statistics ?? [])
            .SelectMany(split => split.Columns)
            .SelectMany(column => column.Values.Select(value => (column.Column, value.Value)))
            .Concat(
                signature.Inputs.SelectMany(input =>
                    input.Values.Select(value => (Column: input.Column ?? input.Name, Value: value))
                )
            )
            .Where(sample => sample.Value is not "")
            .ToLookup(sample => sample.Column, sample => sample.Value);
        Dictionary<string, PersonalDataAction> found = [];
        foreach (
            var name in ColumnsOf(signature)
                .Union(training?.Schema.Select(column => column.Name) ?? [])
        )
        {
            if (
                training?.PersonalData?.FirstOrDefault(column => column.Column == name)?.Action
                is { } action
                    and (PersonalDataAction.Pseudonymize or PersonalDataAction.Redact)
            )
                found[name] = action;
            else if (samples[name].Any() && samples[name].All(Pseudonymizer.IsPseudonym))
                found[name] = PersonalDataAction.Pseudonymize;
        }
        return found;
    }

    /// <summary>Whether the version reads a protected column.</summary>
    public bool ProtectsInputs { get; } = ColumnsOf(signature).Any(columns.ContainsKey);

    public bool Protects(string column) => columns.ContainsKey(column);

    /// <summary>Protects the values of a column for which <see cref="Protects"/> is true. Pseudonyms and missing values stay as they are.</summary>
    public string?[] Apply(string column, IEnumerable<string?> values)
    {
        if (columns[column] is PersonalDataAction.Redact)
            return [.. values.Select(value => value is null ? null : PersonalText.Redact(value))];

        using var pseudonyms = new Pseudonymizer(key);
        return
        [
            .. values.Select(value =>
                string.IsNullOrWhiteSpace(value)
                    ? value
                    : pseudonyms.Replace(
                        hashesAsWritten ? value : IdentifierText.Normalize(value, '.')
                    )
            ),
        ];
    }

    /// <summary>Protects a request's tensors. Those that are invalid stay so, for validation to reject.</summary>
    public InferenceTensor[] Apply(IReadOnlyList<InferenceTensor>? tensors) =>
        [.. (tensors ?? []).Select(tensor => tensor?.Name is null ? tensor! : Apply(tensor))];

    /// <summary>Returns a table's column as protected strings, or unchanged if it needs no protection.</summary>
    internal ColumnBatch Apply(DatasetColumn column, ColumnBatch values, int rows) =>
        Protects(column.Name)
            ? new()
            {
                Texts = Apply(
                    column.Name,
                    Enumerable.Range(0, rows).Select(row => TextOf(column, values, row))
                ),
            }
            : values;

    private static IEnumerable<string> ColumnsOf(ModelSignature signature) =>
        signature
            .Inputs.Where(input =>
                input is { Datatype: TensorDatatypes.Bytes, Kind: not ColumnKind.ImageFile }
            )
            .Select(input => input.Column ?? input.Name)
            .Union(signature.Inputs.SelectMany(input => input.Feature?.Keys ?? []));

    private static string? TextOf(DatasetColumn column, ColumnBatch values, int row) =>
        values.Numbers is { } numbers && !double.IsNaN(numbers[row])
            ? numbers[row].ToString(CultureInfo.InvariantCulture)
            : CategoryText.Of(column, values, row);

    private InferenceTensor Apply(InferenceTensor tensor)
    {
        var column = signature.Inputs.FirstOrDefault(input => input.Name == tensor.Name)?.Column
            ?? LookupKeys.ColumnOf(tensor.Name);
        if (!Protects(column) || !ElementTexts.CanRead(tensor))
            return tensor;

        var values = Apply(column, ElementTexts.Of(tensor, areDates: false));
        return tensor with
        {
            Datatype = TensorDatatypes.Bytes,
            Data = TensorValues.OfTexts(values.Select(value => value ?? "")),
        };
    }
}
