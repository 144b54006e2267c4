using System.Buffers;
using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Core.Events;
using OrleansMl.Core.Tensors;
using OrleansMl.Updates.Values;

namespace OrleansMl.Learners.Keys;

/// <summary>Splits a JSON row into its key, its actual value, its time and the model's inputs, in one pass. Thread-safe.</summary>
internal sealed class KeyRowReader
{
    private const int MaxKnownNames = 2_000;
    private const int MaxKnownNameBytes = 1_000;
    private const int RememberedFields = 64;
    private const int MaxShown = 60;
    private const int FirstCompactDate = 1900_01_01;
    private const int LastCompactDate = 2099_12_31;

    // The squares of larger numbers would lose all other events in a key's sums.
    private const double MaxMagnitude = 1e18;
    private const int MaxDaysAhead = 366;
    private const double MaxUnixSeconds = 1e11;

    private readonly ConcurrentDictionary<byte[], Field> _fields = new(Utf8Names.Comparer);
    private readonly ConcurrentDictionary<byte[], Field>.AlternateLookup<
        ReadOnlySpan<byte>
    > _byName;

    // Rows mostly list their fields in one order, which spares the lookup.
    private readonly Field?[] _lastOrder = new Field?[RememberedFields];
    private readonly string? _time;
    private readonly TimeZoneInfo _zone;
    private readonly string[] _keyFields;
    private readonly string[] _featureTimes;
    private readonly SharedOutput? _output;
    private readonly ModelSignature[] _signatures;

    /// <param name="signature">What callers of the shared model send; null for a detector.</param>
    /// <param name="featureTimes">The inputs that only date the lookup of stored features.</param>
    /// <exception cref="InvalidInputException">One field has two meanings.</exception>
    public KeyRowReader(
        LearnerSpec spec,
        ModelSignature? signature,
        SharedOutput? output,
        string[] featureTimes
    )
    {
        _byName = _fields.GetAlternateLookup<ReadOnlySpan<byte>>();
        KeyField = spec.Online.PerKey;
        ActualField = spec.Anomalies?.Value ?? spec.Target ?? output!.Column;
        _keyFields = KeyFields.Parse(KeyField);
        _time = LearnerSettings.TimeField(spec);
        _zone = LearnerSettings.RulesOf(spec)?.Zone ?? TimeZoneInfo.Utc;
        _output = output;
        _featureTimes = featureTimes;
        _signatures = signature is null ? [] : [PackedInputs.Expand(signature), signature];

        if (
            _keyFields.Any(name => Matches(name, ActualField) || Matches(name, _time))
            || Matches(ActualField, _time)
        )
            throw new InvalidInputException(
                $"Expected different fields for the key, the value and the time, got '{KeyField}', '{ActualField}' and '{_time}'."
            );
        if (FindInput(ActualField) is not null)
            throw new InvalidInputException(
                $"target: '{ActualField}' is an input of the model. Name the field that holds the actual value."
            );
    }

    public string KeyField { get; }

    public string ActualField { get; }

    public bool DatesFeatures => _featureTimes.Length > 0;

    /// <summary>The names of the unused fields that rows have had so far.</summary>
    public IEnumerable<string> Ignored =>
        _fields.Values.Where(each => each.IsIgnored).Select(each => each.Name);

    /// <summary>Reads a row, and appends its inputs to <paramref name="inputs"/> as a JSON object.</summary>
    /// <param name="ignored">Receives the names of this row's unused fields.</param>
    /// <param name="published">Dates the features of a row without a time; null for the latest features.</param>
    /// <exception cref="InvalidInputException">The row is not a JSON object, or a value has the wrong type.</exception>
    public KeyRow Read(
        ReadOnlySpan<byte> json,
        ArrayBufferWriter<byte> inputs,
        ISet<string>? ignored = null,
        DateTimeOffset? published = null
    )
    {
        try
        {
            return ReadObject(json, inputs, ignored, published);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw NoObject(error);
        }
    }

    /// <summary>Reads a row that is to be learned, and so needs its key, its actual value and its time.</summary>
    /// <exception cref="InvalidInputException">One of them is missing or invalid.</exception>
    public KeyRow ReadEvent(
        ReadOnlySpan<byte> json,
        ArrayBufferWriter<byte> inputs,
        DateTimeOffset published
    ) => RequireEvent(Read(json, inputs, ignored: null, published), json, published);

    /// <summary>Reads a row that is to be learned, and converts its inputs in the same pass. It does not date features.</summary>
    /// <exception cref="InvalidInputException">The row is invalid, or the writer does not take one of its values.</exception>
    public KeyRow ReadEvent(
        ReadOnlySpan<byte> json,
        IInstanceWriter inputs,
        DateTimeOffset published
    )
    {
        try
        {
            return RequireEvent(ReadObject(json, inputs), json, published);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw NoObject(error);
        }
    }

    /// <summary>Returns a row that has the key in its field.</summary>
    /// <exception cref="InvalidInputException">The row has another key.</exception>
    public ReadOnlyMemory<byte> WithKey(ReadOnlyMemory<byte> json, string key)
    {
        foreach (var (name, value) in KeyFields.Split(KeyField, key))
            json = WithValue(json, name, value);
        return json;
    }

    private static InvalidInputException NoObject(Exception error) =>
        new($"Expected a JSON object: {error.Message}", error);

    private KeyRow RequireEvent(KeyRow row, ReadOnlySpan<byte> json, DateTimeOffset published)
    {
        var missing = row switch
        {
            { Key: null } => FindMissingKeyField(json),
            { Actual: null } => ActualField,
            { Time: null } => _time,
            _ => null,
        };
        if (missing is not null)
            throw new InvalidInputException($"The event has no value in the field '{missing}'.");

        // Such a time is a wrong unit or clock, and would make the next events of its key late.
        if (row.Time - published > TimeSpan.FromDays(MaxDaysAhead))
            throw new InvalidInputException(
                $"{_time}: expected a time at most a year ahead, got {row.Time:O}."
            );
        return row with { Time = row.Time ?? published };
    }

    private string FindMissingKeyField(ReadOnlySpan<byte> json)
    {
        foreach (var name in _keyFields)
        {
            if (EventKeys.Find(json, name) is null)
                return name;
        }
        return KeyField;
    }

    private static ReadOnlyMemory<byte> WithValue(
        ReadOnlyMemory<byte> json,
        string name,
        string key
    )
    {
        if (EventKeys.Find(json.Span, name) is { } own)
            return own == key
                ? json
                : throw new InvalidInputException(
                    $"{name}: expected the key '{key}' or no such field, got '{Shorten(own)}'."
                );
        if (json.Span.TrimStart(" \t\r\n"u8) is not [(byte)'{', .. var rest])
            return json;

        var isEmpty = rest.TrimStart(" \t\r\n"u8) is [(byte)'}', ..];
        var start =
            $"{{{JsonSerializer.Serialize(name)}:{JsonSerializer.Serialize(key)}{(isEmpty ? "" : ",")}";
        return (byte[])[.. Encoding.UTF8.GetBytes(start), .. rest];
    }

    private KeyRow ReadObject(
        ReadOnlySpan<byte> json,
        ArrayBufferWriter<byte> inputs,
        ISet<string>? ignored,
        DateTimeOffset? published
    )
    {
        var reader = Open(json);
        var row = default(KeyRow);
        var keys = new string?[_keyFields.Length];
        var isDated = DatesFeatures ? new bool[_featureTimes.Length] : [];
        inputs.Write("{"u8);
        var opened = inputs.WrittenCount;
        for (
            var place = 0;
            reader.Read() && reader.TokenType == JsonTokenType.PropertyName;
            place++
        )
        {
            var field = FindField(ref reader, place % RememberedFields);
            reader.Read();
            ReadValue(ref reader, field, keys, ref row);
            if (field.IsIgnored)
                ignored?.Add(field.Name);

            var start = (int)reader.TokenStartIndex;
            reader.Skip();

            // The time is written last, in one format.
            if (
                field.Input is null
                || (
                    field.FeatureTime >= 0
                    && (field.IsTime || reader.TokenType == JsonTokenType.Null)
                )
            )
                continue;
            if (field.FeatureTime >= 0)
                isDated[field.FeatureTime] = true;

            var name = field.Input.AsSpan(inputs.WrittenCount == opened ? 1 : 0);
            var value = json[start..(int)reader.BytesConsumed];
            var target = inputs.GetSpan(name.Length + value.Length);
            name.CopyTo(target);
            value.CopyTo(target[name.Length..]);
            inputs.Advance(name.Length + value.Length);
        }

        for (var i = 0; i < isDated.Length; i++)
        {
            if (isDated[i] || (row.Time ?? published) is not { } time)
                continue;

            inputs.Write(inputs.WrittenCount == opened ? [] : ","u8);
            Encoding.UTF8.GetBytes(
                FormattableString.Invariant(
                    $"{JsonSerializer.Serialize(_featureTimes[i])}:\"{time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.ffffff}Z\""
                ),
                inputs
            );
        }

        inputs.Write("}"u8);
        return row with { Key = JoinKey(keys) };
    }

    private KeyRow ReadObject(ReadOnlySpan<byte> json, IInstanceWriter inputs)
    {
        var reader = Open(json);
        var row = default(KeyRow);
        var keys = new string?[_keyFields.Length];
        for (
            var place = 0;
            reader.Read() && reader.TokenType == JsonTokenType.PropertyName;
            place++
        )
        {
            var field = FindField(ref reader, place % RememberedFields);
            reader.Read();
            ReadValue(ref reader, field, keys, ref row);
            if (field.InputIndex >= 0)
                inputs.Write(field.InputIndex, ref reader);
            else if (field.Input is null)
                reader.Skip();
            else
                throw new InvalidInputException($"'{field.Name}' names no single input.");
        }

        inputs.EndInstance();
        return row with { Key = JoinKey(keys) };
    }

    private static Utf8JsonReader Open(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        return reader.Read() && reader.TokenType == JsonTokenType.StartObject
            ? reader
            : throw new InvalidInputException($"Expected a JSON object, got {reader.TokenType}.");
    }

    private void ReadValue(ref Utf8JsonReader reader, Field field, string?[] keys, ref KeyRow row)
    {
        if (field.KeyIndex >= 0)
            keys[field.KeyIndex] = ReadKey(ref reader, _keyFields[field.KeyIndex]);
        else if (field.IsActual && reader.TokenType != JsonTokenType.Null)
            row = row with { Actual = ReadActual(ref reader) };
        else if (field.IsTime && reader.TokenType != JsonTokenType.Null)
            row = row with { Time = ReadTime(ref reader) };
    }

    private string? JoinKey(string?[] keys)
    {
        var key = KeyFields.Join(keys);
        if (key is not null && keys.Length > 1)
            EventChecks.Text(key, 1, KeyField);
        return key;
    }

    private Field FindField(ref Utf8JsonReader reader, int place)
    {
        if (_lastOrder[place] is { } last && reader.ValueSpan.SequenceEqual(last.Spelling))
            return last;

        var field = _byName.TryGetValue(reader.ValueSpan, out var known)
            ? known
            : Describe(ref reader);
        _lastOrder[place] = field;
        return field;
    }

    private Field Describe(ref Utf8JsonReader reader)
    {
        var name = reader.GetString()!;
        var input = FindInput(name);
        var field = new Field(
            reader.ValueSpan.ToArray(),
            Shorten(name),
            Array.FindIndex(_keyFields, each => Matches(name, each)),
            Array.FindIndex(_featureTimes, each => Matches(name, each)),
            Matches(name, ActualField),
            Matches(name, _time),
            input is null ? null : Encoding.UTF8.GetBytes($",{JsonSerializer.Serialize(input)}:"),
            input is null ? -1 : IndexOf(input)
        );
        if (reader.ValueSpan.Length <= MaxKnownNameBytes && _fields.Count < MaxKnownNames)
            _fields.TryAdd(field.Spelling, field);
        return field;
    }

    private int IndexOf(string input)
    {
        var inputs = ModelInputs.Of(_signatures[^1]);
        return inputs.Find(Encoding.UTF8.GetBytes(input), out _) is >= 0 and var index
            ? index
            : inputs.FindConverted(input);
    }

    private string? FindInput(string name)
    {
        var utf8 = Encoding.UTF8.GetBytes(name);
        if (
            _signatures
                .Select(ModelInputs.Of)
                .Any(inputs => inputs.Find(utf8, out _) >= 0 || inputs.FindConverted(name) >= 0)
        )
            return name;

        return _signatures
            .SelectMany(signature => signature.Inputs)
            .Select(input => input.Column ?? input.Name)
            .FirstOrDefault(column => Matches(name, column));
    }

    private static string ReadKey(ref Utf8JsonReader reader, string name)
    {
        var key = EventKeys.Read(ref reader)
            ?? throw Mismatch(name, "a string or a number", ref reader);
        EventChecks.Text(key, 1, name);
        return key;
    }

    private double ReadActual(ref Utf8JsonReader reader)
    {
        if (_output is { IsBinary: true })
            return _output.ParseClass(TextOf(ref reader))
                ?? throw Mismatch(
                    ActualField,
                    $"'{_output.Negative}' or '{_output.Positive}'",
                    ref reader
                );

        var isNumber =
            reader.TokenType == JsonTokenType.Number
                ? reader.TryGetDouble(out var number)
                : double.TryParse(
                    TextOf(ref reader),
                    NumberStyles.Float,
                    CultureInfo.InvariantCulture,
                    out number
                );
        if (!isNumber && _output is null && BooleanText.Read(TextOf(ref reader)) is { } isOn)
            return isOn ? 1 : 0;
        return isNumber && Math.Abs(number) <= MaxMagnitude
            ? number
            : throw Mismatch(ActualField, "a number between -1e18 and 1e18", ref reader);
    }

    private DateTimeOffset ReadTime(ref Utf8JsonReader reader)
    {
        if (
            reader.TokenType == JsonTokenType.Number
            && reader.TryGetDouble(out var seconds)
            && seconds is >= 0 and < MaxUnixSeconds
        )
            return LooksLikeDate(seconds)
                ? throw Mismatch(
                    _time!,
                    "a date with hyphens (yyyy-MM-dd), because this number could also be Unix seconds in 1970",
                    ref reader
                )
                : DateTimeOffset.UnixEpoch.AddSeconds(seconds);

        // The parser would complete a time of day with today's date, so that a replay would give another state.
        return
            reader.TokenType == JsonTokenType.String
            && reader.GetString() is [_, _, _, _, '-', _, _, '-', _, _, ..] text
            && DateTimeOffset.TryParse(
                text,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal,
                out var time
            )
            ? InZone(time, text)
            : throw Mismatch(_time!, "an ISO 8601 time or Unix seconds", ref reader);
    }

    private static bool LooksLikeDate(double number) =>
        number is >= FirstCompactDate and <= LastCompactDate
        && DateOnly.TryParseExact(
            number.ToString(CultureInfo.InvariantCulture),
            "yyyyMMdd",
            CultureInfo.InvariantCulture,
            DateTimeStyles.None,
            out _
        );

    private DateTimeOffset InZone(DateTimeOffset time, string text) =>
        !ReferenceEquals(_zone, TimeZoneInfo.Utc)
        && time.Year is > 1 and < 9999
        && DateTime.TryParse(
            text,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AdjustToUniversal,
            out var local
        )
        && local.Kind is DateTimeKind.Unspecified
            ? new(local, _zone.GetUtcOffset(local))
            : time;

    private static string TextOf(ref Utf8JsonReader reader) =>
        EventKeys.Read(ref reader) ?? Encoding.UTF8.GetString(reader.ValueSpan);

    private static InvalidInputException Mismatch(
        string field,
        string expected,
        ref Utf8JsonReader reader
    ) => new($"{field}: expected {expected}, got '{Shorten(TextOf(ref reader))}'.");

    private static string Shorten(string text) =>
        text.Length <= MaxShown ? text : $"{text.AsSpan(0, MaxShown)}…";

    private static bool Matches(string name, string? field) =>
        field is not null && EventKeys.Fold(name) == EventKeys.Fold(field);

    /// <param name="Input">A comma, the model's name for the field and a colon; null if the field is not an input.</param>
    private sealed record Field(
        byte[] Spelling,
        string Name,
        int KeyIndex,
        int FeatureTime,
        bool IsActual,
        bool IsTime,
        byte[]? Input,
        int InputIndex
    )
    {
        public bool IsIgnored => KeyIndex < 0 && !IsActual && !IsTime && Input is null;
    }
}
