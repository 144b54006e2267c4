using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using OrleansMl.Contracts;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Json;

/// <summary>Splits a JSON array or a sequence of objects into records. Memory use is bounded by the largest object. Not thread-safe.</summary>
/// <param name="text">The reader, which this instance disposes.</param>
/// <param name="name">The file's name, for messages.</param>
/// <param name="longest">The maximum size of an object in bytes.</param>
internal sealed class JsonRecords(TextReader text, string name, int longest) : IDisposable
{
    // A UTF-16 code unit takes at most three bytes in UTF-8.
    private const int MaxBytes = 3 * JsonCharacterStream.Longest;

    private static readonly JsonSerializerOptions Unescaped = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly JsonCharacterStream _text = new(text);
    private readonly Encoder _encoder = Encoding.UTF8.GetEncoder();
    private byte[] _buffer = new byte[2 * MaxBytes];
    private JsonReaderState _state = new(
        new JsonReaderOptions
        {
            AllowMultipleValues = true,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        }
    );
    private int _start;
    private int _end;
    private bool _ended;
    private long _passed;

    /// <summary>The line, from 1, on which the current object begins.</summary>
    public long Line { get; private set; }

    /// <summary>The next object as a layout flattens it; null at the end.</summary>
    public JsonDocument? Read(ITaskLayout? layout)
    {
        if (layout is null)
            return Read();

        while (Read() is { } nested)
        {
            using (nested)
            {
                if (layout.Flatten(nested.RootElement) is { } flat)
                    return JsonSerializer.SerializeToDocument(flat, Unescaped);
            }
        }

        return null;
    }

    /// <summary>The next object; null at the end. The caller disposes it before the next call.</summary>
    /// <exception cref="InvalidInputException">The JSON is malformed or contains records that are not objects.</exception>
    public JsonDocument? Read()
    {
        try
        {
            while (true)
            {
                var part = _buffer.AsSpan(_start, _end - _start);
                var reader = new Utf8JsonReader(part, _ended, _state);
                if (!reader.Read())
                {
                    if (_ended)
                        return null;
                    Fill();
                    continue;
                }
                if (
                    reader.TokenType is JsonTokenType.StartArray or JsonTokenType.EndArray
                    && reader.CurrentDepth == 0
                )
                {
                    Pass(ref reader);
                    continue;
                }
                var first = (int)reader.TokenStartIndex;
                if (reader.TokenType != JsonTokenType.StartObject)
                    throw new InvalidInputException(
                        Invariant(
                            $"{name}, line {LineAt(first)}: expected an array of objects or one object per line, got {Describe(reader.TokenType)}. Write each row as an object whose keys are the column names."
                        )
                    );
                if (!reader.TrySkip())
                {
                    Fill();
                    continue;
                }
                Line = LineAt(first);
                var document = JsonDocument.Parse(
                    _buffer.AsMemory(_start + first, (int)reader.BytesConsumed - first)
                );
                Pass(ref reader);
                return document;
            }
        }
        catch (JsonException e)
        {
            // The parser's own position counts from 0.
            var cause = e.Message.StartsWith("'I' ", StringComparison.Ordinal)
                ? "JSON has no Infinity, although Python writes it. Write null for a missing value."
                : e.Message.Split(" LineNumber:")[0];
            throw new InvalidInputException(
                Invariant($"{name}, line {e.LineNumber + 1}: invalid JSON ({cause})"),
                e
            );
        }
    }

    public void Dispose() => _text.Dispose();

    private long LineAt(int offset) =>
        _passed + _buffer.AsSpan(_start, offset).Count((byte)'\n') + 1;

    private void Pass(ref Utf8JsonReader reader)
    {
        var consumed = (int)reader.BytesConsumed;
        _passed += _buffer.AsSpan(_start, consumed).Count((byte)'\n');
        _start += consumed;
        _state = reader.CurrentState;
    }

    private void Fill()
    {
        _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        _end -= _start;
        _start = 0;
        if (_buffer.Length - _end < MaxBytes)
        {
            if (_end > longest)
                throw new InvalidInputException(
                    Invariant(
                        $"{name}, line {LineAt(0)}: a JSON object exceeds the limit of {longest} bytes (Data:{nameof(DataOptions.MaxRecordLength)})."
                    )
                );
            Array.Resize(ref _buffer, 2 * _buffer.Length);
        }
        _ended = !_text.TryRead(out var letters);
        _end += _encoder.GetBytes(letters, _buffer.AsSpan(_end), flush: _ended);
    }

    private static string Describe(JsonTokenType token) =>
        token switch
        {
            JsonTokenType.StartArray => "an array of arrays",
            JsonTokenType.String => "a string",
            JsonTokenType.Number => "a number",
            _ => "another value",
        };
}
