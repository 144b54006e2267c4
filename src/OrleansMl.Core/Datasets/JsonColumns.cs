using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Arrays;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Datasets;

/// <summary>
/// Converts JSON objects to rows of a given schema. Absent and unparsable fields become missing values; unparsable ones are counted for
/// reporting. Not thread-safe.
/// </summary>
public sealed class JsonColumns
{
    private const int MaxShown = 40;

    // Examples are plain text that each page encodes itself; a producer's escapes would hide letters.
    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly HashSet<int> _unusable = [];
    private readonly Dictionary<string, UnreadableValues> _unreadable = [];

    /// <summary>The number of values that were present but unparsable.</summary>
    public long Unread { get; private set; }

    /// <summary>A description of the first unparsable value, or null if there was none.</summary>
    public string? FirstUnread { get; private set; }

    /// <summary>The same values, by column.</summary>
    public IEnumerable<UnreadableValues> UnreadByColumn => _unreadable.Values;

    /// <summary>Rows with an unparsable image or vector, which cannot be represented as missing.</summary>
    public IReadOnlySet<int> Unusable => _unusable;

    /// <summary>Parses an object. Invalid JSON yields a JSON null.</summary>
    public static JsonDocument Parse(ReadOnlyMemory<byte> utf8)
    {
        try
        {
            return JsonDocument.Parse(utf8);
        }
        catch (JsonException)
        {
            return JsonDocument.Parse("null");
        }
    }

    /// <summary>Extracts one column from the objects.</summary>
    public ColumnBatch Read(DatasetColumn column, IReadOnlyList<JsonDocument> rows)
    {
        ArgumentNullException.ThrowIfNull(column);
        ArgumentNullException.ThrowIfNull(rows);
        JsonElement?[] values = [.. rows.Select(row => Find(row, column.Name))];
        switch (column.Kind)
        {
            case ColumnKind.Number:
                return new()
                {
                    Numbers =
                    [
                        .. values.Select(v =>
                            CountIfUnparsable(column, v, Number(v)) ?? double.NaN
                        ),
                    ],
                };
            case ColumnKind.Text:
                return new() { Texts = [.. values.Select(Text)] };
            case ColumnKind.Tensor:
                return new() { Tensors = [.. values.Select(value => ReadTensor(column, value))] };
            case ColumnKind.Boolean:
                var flags = values.Select(v => CountIfUnparsable(column, v, Flag(v))).ToList();
                return new()
                {
                    Booleans = [.. flags.Select(flag => flag ?? false)],
                    Missing = [.. flags.Select(flag => flag is null)],
                };
            case ColumnKind.Integer or ColumnKind.Date:
                var whole = values
                    .Select(v =>
                        CountIfUnparsable(
                            column,
                            v,
                            column.Kind is ColumnKind.Date ? Date(v) : ReadInteger(v)
                        )
                    )
                    .ToList();
                return new()
                {
                    Integers = [.. whole.Select(value => value ?? 0)],
                    Missing = [.. whole.Select(value => value is null)],
                };
            default:
                var length = column.Shape.Aggregate(1, (product, size) => product * size);
                var numbers = values
                    .SelectMany((v, row) => Elements(column, v, length, row))
                    .ToArray();
                return column.Kind is ColumnKind.Vector
                    ? new() { Vectors = [.. numbers.Select(number => (float)number)] }
                    : new() { Pixels = [.. numbers.Select(number => (byte)number)] };
        }
    }

    /// <summary>Returns an object's field; null if it is absent or null.</summary>
    internal static JsonElement? Find(JsonDocument row, string name) =>
        row.RootElement.ValueKind is JsonValueKind.Object
        && row.RootElement.TryGetProperty(name, out var value)
        && value.ValueKind is not JsonValueKind.Null
            ? value
            : null;

    /// <summary>Counts a value that could not be parsed, unless it is absent or blank.</summary>
    internal void CountUnreadable(DatasetColumn column, JsonElement? value)
    {
        if (string.IsNullOrWhiteSpace(Text(value)))
            return;

        Unread++;
        var known = _unreadable.GetValueOrDefault(column.Name)
            ?? new UnreadableValues
            {
                Column = column.Name,
                Count = 0,
                Example = Shorten(JsonSerializer.Serialize(value, Readable)),
            };
        _unreadable[column.Name] = known with { Count = known.Count + 1 };
        FirstUnread ??= $"{column.Name} {known.Example}";
    }

    private T? CountIfUnparsable<T>(DatasetColumn column, JsonElement? value, T? read)
        where T : struct
    {
        if (read is null)
            CountUnreadable(column, value);

        return read;
    }

    private static string Shorten(string text) =>
        text.Length <= MaxShown ? text : text[..MaxShown] + "…";

    internal static double? Number(JsonElement? value) =>
        Text(value) is { } text ? ValueText.ToNumber(text) : null;

    internal static long? ReadInteger(JsonElement? value) =>
        Text(value) is { } text ? ValueText.ToInteger(text) : null;

    private static long? Date(JsonElement? value) =>
        Text(value) is { } text ? EventTimes.Parse(text) : null;

    internal static string? Text(JsonElement? value) =>
        value is not { } there ? null
        : there.ValueKind is JsonValueKind.String ? there.GetString()
        : there.GetRawText();

    private static bool? Flag(JsonElement? value) =>
        Text(value) is { } text ? ValueText.ToBoolean(text) : null;

    private TensorCell? ReadTensor(DatasetColumn column, JsonElement? value)
    {
        var cell = TensorText.Parse(Text(value), new TensorBuilder());
        if (cell is null)
            CountUnreadable(column, value);
        return cell;
    }

    /// <summary>Reads an image or vector from nested or flat arrays.</summary>
    private IEnumerable<double> Elements(
        DatasetColumn column,
        JsonElement? value,
        int length,
        int row
    )
    {
        List<double> all = [];
        if (value is { } there)
            Add(there);
        if (all.Count == length)
            return all;
        CountUnreadable(column, value);
        _unusable.Add(row);
        return new double[length];

        void Add(JsonElement element)
        {
            if (element.ValueKind is JsonValueKind.Array)
                foreach (var inner in element.EnumerateArray())
                    Add(inner);
            else if (Number(element) is { } number)
                all.Add(number);
        }
    }
}
