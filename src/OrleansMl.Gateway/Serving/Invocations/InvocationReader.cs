using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Parsing;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Rewrites the request forms of <c>mlflow models serve</c> as the body of a predict request.</summary>
internal sealed partial class InvocationReader(
    ModelSignature signature,
    int maxInstances,
    Utf8JsonWriter writer
)
{
    private const string Split = "dataframe_split";
    private const string Records = "dataframe_records";
    private const int MaxNamedColumns = 20;
    private static readonly string[] Forms = [Split, Records, "instances", "inputs"];
    private static readonly JsonDocumentOptions Strict = new() { AllowDuplicateProperties = false };

    private readonly ModelInputs _columns = ModelInputs.Of(PackedInputs.Expand(signature));
    private readonly Dictionary<string, int> _places = [];
    private readonly SortedSet<string> _extraColumns = new(StringComparer.Ordinal);
    private bool _ignoredNames;

    /// <summary>Returns the predict request, and notes on the columns or names that were ignored.</summary>
    /// <exception cref="InvalidInputException">The body has none of the forms.</exception>
    /// <exception cref="JsonException">The body is not JSON.</exception>
    public static (ReadOnlyMemory<byte> Body, List<string> Notes) Read(
        ReadOnlySpan<byte> body,
        bool isCsv,
        ModelSignature signature,
        int maxInstances
    )
    {
        List<string> notes = [];
        using var document = isCsv ? InvocationCsv.ToSplit(body, maxInstances, notes) : Parse(body);
        var (form, content) = isCsv
            ? (Split, document.RootElement)
            : FindForm(document.RootElement);
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        var reader = new InvocationReader(signature, maxInstances, writer);

        writer.WriteStartObject();
        writer.WriteStartArray(InstanceReader.Instances);
        reader.WriteRows(form, content);
        writer.WriteEndArray();
        writer.WriteEndObject();
        writer.Flush();
        return (buffer.WrittenMemory, [.. notes, .. reader.Notes()]);
    }

    private List<string> Notes()
    {
        List<string> notes = [];
        if (_ignoredNames)
            notes.Add("the model has no column names, so the columns were used in the order given");
        if (_extraColumns.Count > 0)
        {
            var more =
                _extraColumns.Count > MaxNamedColumns
                    ? $" and {_extraColumns.Count - MaxNamedColumns} more"
                    : "";
            notes.Add(
                $"ignored columns that the model does not have: {string.Join(", ", _extraColumns.Take(MaxNamedColumns))}{more}"
            );
        }
        return notes;
    }

    // Python's json module writes a missing number as NaN, which is not JSON.
    private static JsonDocument Parse(ReadOnlySpan<byte> body) =>
        JsonDocument.Parse(
            StringOrNaN()
                .Replace(StrictText.Decode(body, "The body"), match =>
                    match.Value == "NaN" ? "null" : match.Value
                ),
            Strict
        );

    private static (string Form, JsonElement Content) FindForm(JsonElement request)
    {
        if (
            Find(request, "params") is { } parameters
            && (
                parameters.ValueKind is not JsonValueKind.Object
                || parameters.GetPropertyCount() > 0
            )
        )
            throw new InvalidInputException(
                "ONNX models take no 'params'. Remove 'params' from the request."
            );

        var keys = NamesOf(request).FindAll(key => key != "params");
        return keys is [var form] && Forms.Contains(form)
            ? (form, request.GetProperty(form))
            : throw new InvalidInputException(
                $"Expected a JSON object with exactly one of {string.Join(", ", Forms)}, got {(keys.Count == 0 ? "none" : string.Join(", ", keys))}."
            );
    }

    private static JsonElement? Find(JsonElement parent, string name) =>
        parent.ValueKind is JsonValueKind.Object
        && parent.TryGetProperty(name, out var value)
        && value.ValueKind is not JsonValueKind.Null
            ? value
            : null;

    private static List<string> NamesOf(JsonElement value) =>
        value.ValueKind is JsonValueKind.Object
            ? [.. value.EnumerateObject().Select(pair => pair.Name)]
            : [];

    private static int LengthOf(JsonElement value) =>
        value.ValueKind is JsonValueKind.Array ? value.GetArrayLength() : 1;

    private void WriteRows(string form, JsonElement content)
    {
        switch (form, content.ValueKind)
        {
            case (Split, _) when Find(content, "data") is { ValueKind: JsonValueKind.Array } data:
                WriteSplit(Find(content, "columns"), data);
                break;
            case (not (Split or Records), JsonValueKind.Object):
                WriteColumns(form, content);
                break;
            case (not Split, JsonValueKind.Array):
                WriteRecords(form, content);
                break;
            default:
                throw new InvalidInputException(
                    $"{form}: expected {(form == Split ? "an object with the arrays 'columns' and 'data'" : "an array of rows")}."
                );
        }
    }

    private void WriteSplit(JsonElement? columns, JsonElement data)
    {
        if (columns is not { } given)
        {
            WriteRecords(Split, data);
            return;
        }

        if (given.ValueKind is not JsonValueKind.Array)
            throw new InvalidInputException($"{Split}.columns: expected an array of names.");

        RequireRows(data.GetArrayLength());
        List<string> names = [.. given.EnumerateArray().Select(column => column.ToString())];
        var byPosition = IsByPosition(names);
        foreach (var (index, row) in data.EnumerateArray().Index())
        {
            if (row.ValueKind is not JsonValueKind.Array || row.GetArrayLength() != names.Count)
                throw new InvalidInputException(
                    $"Row {index + 1}: expected {names.Count} values, one for each column, got {LengthOf(row)}."
                );
            WriteRow(names, row.EnumerateArray(), byPosition);
        }
    }

    private void WriteColumns(string form, JsonElement columns)
    {
        var names = NamesOf(columns);
        List<JsonElement> values = [.. columns.EnumerateObject().Select(pair => pair.Value)];
        var rows = values.Count == 0 ? 0 : LengthOf(values[0]);
        if (values.FindIndex(column => LengthOf(column) != rows) is >= 0 and var odd)
            throw new InvalidInputException(
                $"{form}: all columns must have the same length. Column '{names[0]}' has {rows} values, but column '{names[odd]}' has {LengthOf(values[odd])} values."
            );

        RequireRows(rows);
        var byPosition = IsByPosition(names);

        // An element's indexer would search an array of arrays from its start.
        var cells = values.ConvertAll(
            List<JsonElement> (column) =>
                column.ValueKind is JsonValueKind.Array ? [.. column.EnumerateArray()] : [column]
        );
        for (var row = 0; row < rows; row++)
            WriteRow(names, cells.Select(column => column[row]), byPosition);
    }

    private void WriteRecords(string form, JsonElement rows)
    {
        RequireRows(rows.GetArrayLength());
        var names = NamesOf(rows.EnumerateArray().FirstOrDefault());
        var byPosition = names.Count > 0 && IsByPosition(names);
        foreach (var (index, row) in rows.EnumerateArray().Index())
        {
            if (!byPosition && row.ValueKind is JsonValueKind.Object)
                WriteRow(
                    NamesOf(row),
                    row.EnumerateObject().Select(pair => pair.Value),
                    byPosition: false
                );
            else if (!byPosition)
                row.WriteTo(writer);
            else if (
                row.ValueKind is JsonValueKind.Object
                && row.EnumerateObject().ToDictionary(pair => pair.Name, pair => pair.Value)
                    is var record
                && record.Count == names.Count
                && names.TrueForAll(record.ContainsKey)
            )
                WriteRow(names, names.Select(name => record[name]), byPosition: true);
            else
                throw new InvalidInputException(
                    $"{form}[{index}]: expected the same columns as in the first row."
                );
        }
    }

    // Checked before the rows are written, because each repeats the columns' names.
    private void RequireRows(int rows)
    {
        if (rows > maxInstances)
            throw InstanceReader.WrongCount(rows, maxInstances, InstanceNames.Default);
    }

    /// <summary>Decides whether the columns fill a single input in order, because either they or the model have no names.</summary>
    private bool IsByPosition(List<string> names)
    {
        if (
            signature.Inputs is not [var input]
            || names.Contains(input.Column ?? input.Name)
            || names.Contains(input.Name)
        )
            return false;

        var hasNames =
            input.Columns is { Count: > 0 } || input.Column is not null || input.Kind is not null;
        if (names.Index().All(column => column.Item == $"{column.Index}"))
            return input.Columns?.Contains("0") != true;

        _ignoredNames = !hasNames && names.Count > 1;
        return !hasNames;
    }

    private void WriteRow(List<string> names, IEnumerable<JsonElement> cells, bool byPosition)
    {
        if (byPosition && names.Count == 1)
        {
            cells.First().WriteTo(writer);
        }
        else if (byPosition)
        {
            writer.WriteStartArray();
            foreach (var cell in cells)
                cell.WriteTo(writer);
            writer.WriteEndArray();
        }
        else
        {
            var dropsExtra = HasOnlyExtraColumns(names);
            writer.WriteStartObject();
            foreach (var (name, cell) in names.Zip(cells))
            {
                if (dropsExtra && !IsKnown(name))
                {
                    _extraColumns.Add(name);
                    continue;
                }

                writer.WritePropertyName(name);
                cell.WriteTo(writer);
            }
            writer.WriteEndObject();
        }
    }

    /// <summary>Checks whether a row has unknown columns and lacks none. If it lacks one, an unknown name may be its misspelling, which stays an error.</summary>
    private bool HasOnlyExtraColumns(List<string> names)
    {
        if (names.TrueForAll(IsKnown))
            return false;

        var given = names.Select(PlaceOf).ToHashSet();
        return signature.Inputs.All(IsNamed)
            || Enumerable
                .Range(0, _columns.Count)
                .All(place => given.Contains(place) || IsNamed(_columns[place].Signature));

        bool IsNamed(TensorSignature input) =>
            input.Optional || names.Contains(input.Column ?? input.Name);
    }

    private bool IsKnown(string name) =>
        PlaceOf(name) >= 0 || signature.Inputs.Any(input => input.Name == name);

    private int PlaceOf(string name)
    {
        if (_places.TryGetValue(name, out var place))
            return place;

        place = _columns.Find(Encoding.UTF8.GetBytes(name), out _);
        var resolved = place >= 0 ? place : _columns.FindConverted(name);
        _places[name] = resolved;
        return resolved;
    }

    [GeneratedRegex(
        """
            "(?:[^"\\]|\\.)*"|NaN
            """,
        RegexOptions.NonBacktracking
    )]
    private static partial Regex StringOrNaN();
}
