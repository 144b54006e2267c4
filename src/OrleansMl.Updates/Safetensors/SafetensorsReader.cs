using System.Buffers.Binary;
using System.Globalization;
using System.Text.Json;
using static System.FormattableString;

namespace OrleansMl.Updates.Safetensors;

/// <summary>
/// Parses untrusted safetensors data. Validates lengths before allocating, then types, shapes and offsets, and that the arrays cover the file
/// without gaps or overlaps.
/// </summary>
internal static class SafetensorsReader
{
    public const string MetadataKey = "__metadata__";

    /// <summary>The format's own limit.</summary>
    private const long MaxHeaderBytes = 100_000_000;

    public static SafetensorsFile Read(Stream stream)
    {
        Span<byte> length = stackalloc byte[(int)Math.Min(8, stream.Length)];
        stream.ReadExactly(length);
        var json = new byte[HeaderBytes(length, stream.Length, long.MaxValue)];
        stream.ReadExactly(json);
        var header = ReadHeader(json, stream.Length - 8 - json.Length);
        var tensors = new List<SafetensorsTensor>(header.Entries.Count);
        foreach (var entry in header.Entries)
        {
            var data = new byte[entry.End - entry.Begin];
            stream.ReadExactly(data);
            tensors.Add(new SafetensorsTensor(entry.Name, entry.Type, entry.Shape, data));
        }
        return new SafetensorsFile(tensors, header.Metadata);
    }

    /// <summary>Reads the header length from the first eight bytes and checks it against the file length.</summary>
    public static int HeaderBytes(ReadOnlySpan<byte> first, long fileBytes, long max)
    {
        if (first.Length < 8)
            throw new InvalidDataException(
                Invariant($"it has {fileBytes} bytes, expected at least 8.")
            );
        var bytes = BinaryPrimitives.ReadInt64LittleEndian(first);
        max = Math.Min(max, MaxHeaderBytes);
        if (bytes < 2 || bytes > max || bytes > fileBytes - 8)
            throw new InvalidDataException(
                Invariant(
                    $"the file declares a header of {bytes} bytes and is {fileBytes} bytes long. The header must be 2 to {max} bytes long and must fit in the file."
                )
            );
        return (int)bytes;
    }

    /// <summary>Reads a header and checks it against the bytes that follow it.</summary>
    public static SafetensorsHeader ReadHeader(ReadOnlySpan<byte> header, long dataBytes)
    {
        var (entries, metadata) = Parse(header);
        Check(entries, dataBytes);
        return new SafetensorsHeader(entries, metadata, 8 + header.Length);
    }

    private static (List<SafetensorsEntry> Entries, Dictionary<string, string> Metadata) Parse(
        ReadOnlySpan<byte> header
    )
    {
        try
        {
            var json = new Utf8JsonReader(header);
            var entries = new List<SafetensorsEntry>();
            var names = new HashSet<string>();
            var metadata = new Dictionary<string, string>();
            Expect(ref json, JsonTokenType.StartObject, "the header");
            while (json.Read() && json.TokenType is JsonTokenType.PropertyName)
            {
                var name = json.GetString()!;
                if (!names.Add(name))
                    throw new InvalidDataException($"it contains '{name}' twice.");
                if (name == MetadataKey)
                    ParseMetadata(ref json, metadata);
                else
                    entries.Add(ParseEntry(ref json, name));
            }
            // Read to the end to reject trailing content.
            while (json.Read()) { }
            return (entries, metadata);
        }
        catch (Exception error)
            when (error is JsonException or InvalidOperationException or FormatException)
        {
            throw new InvalidDataException(
                $"its header is not valid safetensors JSON: {error.Message}",
                error
            );
        }
    }

    private static void ParseMetadata(ref Utf8JsonReader json, Dictionary<string, string> metadata)
    {
        Expect(ref json, JsonTokenType.StartObject, MetadataKey);
        while (json.Read() && json.TokenType is JsonTokenType.PropertyName)
        {
            var key = json.GetString()!;
            Expect(ref json, JsonTokenType.String, $"{MetadataKey}.{key}");
            if (!metadata.TryAdd(key, json.GetString()!))
                throw new InvalidDataException($"its metadata contains the key '{key}' twice.");
        }
    }

    private static SafetensorsEntry ParseEntry(ref Utf8JsonReader json, string name)
    {
        Expect(ref json, JsonTokenType.StartObject, name);
        SafetensorsType? type = null;
        List<long>? shape = null;
        List<long>? offsets = null;
        while (json.Read() && json.TokenType is JsonTokenType.PropertyName)
        {
            switch (json.GetString())
            {
                case "dtype" when type is null:
                    Expect(ref json, JsonTokenType.String, $"{name}.dtype");
                    var word = json.GetString();
                    if (
                        !Enum.TryParse<SafetensorsType>(word, out var parsed)
                        || parsed.ToString() != word
                    )
                        throw new InvalidDataException(
                            $"'{name}' has the unknown type {word}; expected one of {string.Join(", ", Enum.GetNames<SafetensorsType>())}."
                        );
                    type = parsed;
                    break;
                case "shape" when shape is null:
                    shape = ParseNumbers(ref json, $"{name}.shape");
                    break;
                case "data_offsets" when offsets is null:
                    offsets = ParseNumbers(ref json, $"{name}.data_offsets");
                    break;
                case var key:
                    throw new InvalidDataException(
                        $"'{name}' has a duplicate or unknown key '{key}'."
                    );
            }
        }
        if (type is null || shape is null || offsets is not [var begin, var end])
            throw new InvalidDataException(
                $"The header entry for tensor '{name}' is incomplete: it lacks its dtype, its shape or its two data_offsets."
            );
        return new SafetensorsEntry(name, type.Value, shape, begin, end);
    }

    private static List<long> ParseNumbers(ref Utf8JsonReader json, string what)
    {
        Expect(ref json, JsonTokenType.StartArray, what);
        var numbers = new List<long>();
        while (json.Read() && json.TokenType is JsonTokenType.Number)
        {
            var number = json.GetInt64();
            if (number < 0)
                throw new InvalidDataException(
                    Invariant(
                        $"'{what}' contains the negative number {number}; expected 0 or more."
                    )
                );
            numbers.Add(number);
        }
        if (json.TokenType is not JsonTokenType.EndArray)
            throw new InvalidDataException(
                $"The array '{what}' must contain only integers, but contains a JSON token of type {json.TokenType}."
            );
        return numbers;
    }

    private static void Expect(ref Utf8JsonReader json, JsonTokenType type, string what)
    {
        if (!json.Read() || json.TokenType != type)
            throw new InvalidDataException(
                $"Invalid JSON value for '{what}': expected a {type} token, got {json.TokenType}."
            );
    }

    private static void Check(List<SafetensorsEntry> entries, long bytes)
    {
        entries.Sort(static (a, b) => (a.Begin, a.End).CompareTo((b.Begin, b.End)));
        long place = 0;
        foreach (var entry in entries)
        {
            if (entry.Begin != place || entry.End < entry.Begin || entry.End > bytes)
                throw new InvalidDataException(
                    Invariant(
                        $"Tensor '{entry.Name}' has invalid offsets: it spans bytes {entry.Begin} to {entry.End}. It must start at byte {place}, because tensors are stored back to back. It must end by byte {bytes}, where the data ends."
                    )
                );
            place = entry.End;
            var size = entry.Bytes();
            if (size != entry.End - entry.Begin)
                throw new InvalidDataException(
                    Invariant(
                        $"According to its offsets, tensor '{entry.Name}' takes {entry.End - entry.Begin} bytes, but its type and shape require {size?.ToString(CultureInfo.InvariantCulture) ?? "more than the maximum size"}."
                    )
                );
            if (size > Array.MaxLength)
                throw new InvalidDataException(
                    Invariant(
                        $"'{entry.Name}' takes {size} bytes, but at most {Array.MaxLength} can be read."
                    )
                );
        }
        if (place != bytes)
            throw new InvalidDataException(
                Invariant(
                    $"the header declares {place} bytes of tensor data, but {bytes} bytes follow the header."
                )
            );
    }
}
