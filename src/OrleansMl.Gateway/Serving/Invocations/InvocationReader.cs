using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Parsing;
using OrleansMl.Core.Tensors;
using OrleansMl.Gateway.Serving.Json;

namespace OrleansMl.Gateway.Serving.Invocations;

/// <summary>Rewrites the request forms of <c>mlflow models serve</c> as the body of a predict request.</summary>
internal sealed partial class InvocationReader(ModelSignature signature, Utf8JsonWriter writer)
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
        ModelSignature signature
    )
    {
        List<string> notes = [];
        var (form, content) = isCsv ? (Split, InvocationCsv.ToSplit(body, notes)) : ReadJson(body);
        var buffer = new ArrayBufferWriter<byte>();
        using var writer = new Utf8JsonWriter(buffer);
        var reader = new InvocationReader(signature, writer);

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

    private static (string Form, JsonNode? Content) ReadJson(ReadOnlySpan<byte> body)
    {
        // Python's json module writes a missing number as NaN, which is not JSON.
        var text = StringOrNaN()
            .Replace(StrictText.Decode(body, "The body"), match =>
                match.Value == "NaN" ? "null" : match.Value
            );
        var request = JsonNode.Parse(text, documentOptions: Strict) as JsonObject ?? [];
        if (request["params"] is not (null or JsonObject { Count: 0 }))
            throw new InvalidInputException(
                "ONNX models take no 'params'. Remove 'params' from the request."
            );

        string[] keys = [.. request.Select(pair => pair.Key).Where(key => key != "params")];
        return keys is [var form] && Forms.Contains(form)
            ? (form, request[form])
            : throw new InvalidInputException(
                $"Expected a JSON object with exactly one of {string.Join(", ", Forms)}, got {(keys.Length == 0 ? "none" : string.Join(", ", keys))}."
            );
    }

    private void WriteRows(string form, JsonNode? content)
    {
        switch (form, content)
        {
            case (Split, JsonObject split) when split["data"] is JsonArray data:
                WriteSplit(split["columns"], data);
                break;
            case (not (Split or Records), JsonObject columns):
                WriteColumns(form, columns);
                break;
            case (not Split, JsonArray rows):
                WriteRecords(form, rows);
                break;
            default:
                throw new InvalidInputException(
                    $"{form}: expected {(form == Split ? "an object with the arrays 'columns' and 'data'" : "an array of rows")}."
                );
        }
    }

    private void WriteSplit(JsonNode? columns, JsonArray data)
    {
        if (columns is null)
        {
            WriteRecords(Split, data);
            return;
        }

        var names = (columns as JsonArray)?.Select(column => column?.ToString() ?? "").ToList()
            ?? throw new InvalidInputException($"{Split}.columns: expected an array of names.");
        var byPosition = IsByPosition(names);
        foreach (var (index, row) in data.Index())
        {
            if (row is not JsonArray cells || cells.Count != names.Count)
                throw new InvalidInputException(
                    $"Row {index + 1}: expected {names.Count} values, one for each column, got {(row as JsonArray)?.Count ?? 1}."
                );
            WriteRow(names, cells, byPosition);
        }
    }

    private void WriteColumns(string form, JsonObject columns)
    {
        List<string> names = [.. columns.Select(pair => pair.Key)];
        List<IList<JsonNode?>> values =
        [
            .. columns.Select(pair => pair.Value as IList<JsonNode?> ?? [pair.Value]),
        ];
        var rows = values.FirstOrDefault()?.Count ?? 0;
        if (values.FindIndex(column => column.Count != rows) is >= 0 and var odd)
            throw new InvalidInputException(
                $"{form}: all columns must have the same length. Column '{names[0]}' has {rows} values, but column '{names[odd]}' has {values[odd].Count} values."
            );

        var byPosition = IsByPosition(names);
        for (var row = 0; row < rows; row++)
            WriteRow(names, values.Select(column => column[row]), byPosition);
    }

    private void WriteRecords(string form, JsonArray rows)
    {
        List<string> names =
        [
            .. (rows.FirstOrDefault() as JsonObject ?? []).Select(pair => pair.Key),
        ];
        var byPosition = names.Count > 0 && IsByPosition(names);
        foreach (var (index, row) in rows.Index())
        {
            if (!byPosition && row is JsonObject named)
                WriteRow(
                    [.. named.Select(pair => pair.Key)],
                    named.Select(pair => pair.Value),
                    byPosition: false
                );
            else if (!byPosition)
                Write(row);
            else if (
                row is JsonObject record
                && record.Count == names.Count
                && names.All(record.ContainsKey)
            )
                WriteRow(names, names.Select(name => record[name]), byPosition: true);
            else
                throw new InvalidInputException(
                    $"{form}[{index}]: expected the same columns as in the first row."
                );
        }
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

    private void WriteRow(List<string> names, IEnumerable<JsonNode?> cells, bool byPosition)
    {
        if (byPosition && names.Count == 1)
        {
            Write(cells.First());
        }
        else if (byPosition)
        {
            writer.WriteStartArray();
            foreach (var cell in cells)
                Write(cell);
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
                Write(cell);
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

    private void Write(JsonNode? value)
    {
        if (value is null)
            writer.WriteNullValue();
        else
            value.WriteTo(writer);
    }

    [GeneratedRegex(
        """
            "(?:[^"\\]|\\.)*"|NaN
            """,
        RegexOptions.NonBacktracking
    )]
    private static partial Regex StringOrNaN();
}
