using System.Buffers.Binary;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using OrleansMl.Contracts;

namespace OrleansMl.Updates.Tokenizers;

/// <summary>SentencePiece's precompiled normalization rules: a double-array trie over UTF-8, followed by zero-terminated replacements.</summary>
internal sealed class CharacterMap
{
    // Hugging Face looks up a grapheme as a whole only up to this length, and otherwise each of its characters.
    private const int MaxGraphemeBytes = 5;

    private readonly uint[] _trie;
    private readonly byte[] _replacements;

    public CharacterMap(byte[] map)
    {
        var size = BinaryPrimitives.ReadInt32LittleEndian(map);
        _trie = MemoryMarshal.Cast<byte, uint>(map.AsSpan(sizeof(int), size)).ToArray();
        _replacements = [.. map.AsSpan(sizeof(int) + size), 0];
    }

    public CodePoint[] Apply(CodePoint[] text)
    {
        var result = new List<CodePoint>(text.Length);
        var rest = CodePoint.Join(text).AsSpan();
        Span<byte> bytes = stackalloc byte[MaxGraphemeBytes];
        for (var end = 0; end < text.Length; )
        {
            var grapheme = rest[..StringInfo.GetNextTextElementLength(rest)];
            rest = rest[grapheme.Length..];
            var start = end;
            for (var units = 0; units < grapheme.Length; end++)
            {
                units += text[end].Rune.Utf16SequenceLength;
            }

            if (
                Encoding.UTF8.TryGetBytes(grapheme, bytes, out var length)
                && Find(bytes[..length]) is { } whole
            )
            {
                result.AddRange((text[start] with { End = text[end - 1].End }).ReplaceWith(whole));
                Normalizers.CheckLength(result.Count);
                continue;
            }

            foreach (var point in text.AsSpan(start..end))
            {
                result.AddRange(
                    Find(bytes[..point.Rune.EncodeToUtf8(bytes)]) is { } replacement
                        ? point.ReplaceWith(replacement)
                        : [point]
                );
                Normalizers.CheckLength(result.Count);
            }
        }

        return [.. result];
    }

    private static uint OffsetOf(uint unit) => unit >> 10 << (int)((unit & 0x200) >> 6);

    private uint UnitAt(uint position) => position < _trie.Length ? _trie[position] : 0;

    /// <summary>Returns the replacement for the shortest prefix of <paramref name="key"/> that has a rule.</summary>
    private string? Find(ReadOnlySpan<byte> key)
    {
        var position = OffsetOf(UnitAt(0));
        foreach (var label in key)
        {
            var unit = UnitAt(position ^ label);
            if (label == 0 || (unit & 0x800000FF) != label)
            {
                return null;
            }

            position ^= label ^ OffsetOf(unit);
            if ((unit & 0x100) != 0)
            {
                var offset = (int)(UnitAt(position) & 0x7FFFFFFF);
                if (offset >= _replacements.Length)
                {
                    throw new InvalidInputException(
                        "tokenizer.json: precompiled_charsmap is damaged, because a rule points beyond its end."
                    );
                }

                var replacement = _replacements.AsSpan(offset);
                return Encoding.UTF8.GetString(replacement[..replacement.IndexOf((byte)0)]);
            }
        }

        return null;
    }
}
