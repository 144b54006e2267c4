using System.Text.Json;

namespace OrleansMl.Gateway.Serving.Json;

/// <summary>A JSON reader that can resume after bytes that were parsed without it.</summary>
internal ref struct JsonCursor
{
    private readonly ReadOnlySpan<byte> _utf8;
    private int _start;

    public JsonCursor(ReadOnlySpan<byte> utf8, int maxDepth)
    {
        _utf8 = utf8;
        Reader = new Utf8JsonReader(utf8, new JsonReaderOptions { MaxDepth = maxDepth });
    }

    /// <summary>The underlying reader. Its positions are relative to where the cursor last resumed.</summary>
    public Utf8JsonReader Reader;

    /// <summary>The offset of the current token.</summary>
    public readonly int TokenStart => _start + (int)Reader.TokenStartIndex;

    /// <summary>Creates a cursor positioned before the value at the given offset.</summary>
    public readonly JsonCursor At(int start) =>
        new(_utf8[start..], Reader.CurrentState.Options.MaxDepth);

    /// <summary>The bytes after the current token.</summary>
    public readonly ReadOnlySpan<byte> Rest => _utf8[(_start + (int)Reader.BytesConsumed)..];

    /// <summary>The total input length in bytes.</summary>
    public readonly int Length => _utf8.Length;

    /// <summary>Whether any bytes were skipped. Error positions do not count them.</summary>
    public bool HasSkipped { get; private set; }

    /// <summary>Skips bytes of <see cref="Rest"/>, which must be complete values of the current array.</summary>
    public void Skip(int bytes)
    {
        _start += (int)Reader.BytesConsumed + bytes;
        HasSkipped = true;
        Reader = new Utf8JsonReader(_utf8[_start..], isFinalBlock: true, Reader.CurrentState);
    }
}
