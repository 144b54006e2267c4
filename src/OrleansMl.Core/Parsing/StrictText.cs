using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using static System.FormattableString;

namespace OrleansMl.Core.Parsing;

/// <summary>
/// Text is UTF-8, or what its byte order mark or the option <c>encoding</c> says. Invalid bytes are errors, and so is the character zero,
/// because UTF-16 without a mark is often valid UTF-8.
/// </summary>
/// <remarks><see cref="StreamReader"/> cannot do this: after a mark, it switches to an encoding that replaces invalid bytes.</remarks>
public static class StrictText
{
    /// <summary>The length of the longest byte order mark.</summary>
    public const int MaxMarkLength = 4;

    public static Encoding Utf8 { get; } = Find("utf-8");

    // The mark of UTF-32 begins with that of UTF-16.
    private static readonly Encoding[] Marked =
    [
        Utf8,
        Find("utf-32"),
        Find("utf-32be"),
        Find("utf-16"),
        Find("utf-16be"),
    ];

    /// <summary>Returns an encoding that throws on invalid bytes.</summary>
    /// <exception cref="InvalidInputException">The name is unknown.</exception>
    public static Encoding Find(string name)
    {
        var encoder = EncoderFallback.ExceptionFallback;
        var decoder = DecoderFallback.ExceptionFallback;
        try
        {
            return CodePagesEncodingProvider.Instance.GetEncoding(name.Trim(), encoder, decoder)
                ?? Encoding.GetEncoding(name.Trim(), encoder, decoder);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw new InvalidInputException(
                $"The option 'encoding' must name an encoding such as utf-8, utf-16 or windows-1252, got '{name}'.",
                e
            );
        }
    }

    /// <summary>Returns the encoding of text that starts with these bytes. A mark takes precedence over the option.</summary>
    public static (Encoding Encoding, int MarkLength) Choose(
        ReadOnlySpan<byte> start,
        string? option
    )
    {
        var unmarked = option is null ? Utf8 : Find(option);
        foreach (var encoding in Marked)
        {
            if (start.StartsWith(encoding.Preamble))
                return (encoding, encoding.Preamble.Length);
        }

        return (unmarked, 0);
    }

    /// <summary>Decodes text for which the user has no option <c>encoding</c>, such as a configuration.</summary>
    /// <param name="name">The text's name, for messages.</param>
    public static string Decode(ReadOnlySpan<byte> bytes, string name) =>
        Decode(bytes, name, option: null, problem => new InvalidInputException(
            $"{problem}. Save it as UTF-8."
        ));

    /// <summary>Decodes text for which the user has the option <c>encoding</c>.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes, string name, string? option) =>
        Decode(bytes, name, option, AskForEncoding);

    /// <summary>Creates the error that names the option. By its cause, each client adds how its users spell the option.</summary>
    public static InvalidInputException AskForEncoding(string problem) =>
        new(
            $"{problem}. Fix the file, or set the option 'encoding', for example to windows-1252 or utf-16."
        )
        {
            Cause = ErrorCauses.InvalidEncoding,
        };

    /// <summary>Describes invalid text at a byte offset.</summary>
    /// <param name="error">Null for the character zero.</param>
    public static string Describe(
        string name,
        Encoding encoding,
        DecoderFallbackException? error,
        long offset,
        long line
    )
    {
        var got = error?.BytesUnknown is [var first, ..]
            ? Invariant($"the invalid byte 0x{first:X2}")
            : "a zero byte";
        return Invariant(
            $"{name}: expected text in {encoding.WebName}, got {got} near byte {offset} (line {line})"
        );
    }

    private static string Decode(
        ReadOnlySpan<byte> bytes,
        string name,
        string? option,
        Func<string, InvalidInputException> reject
    )
    {
        var (encoding, markLength) = Choose(bytes, option);
        DecoderFallbackException? error = null;
        int index;
        try
        {
            var text = encoding.GetString(bytes[markLength..]);
            var zero = text.IndexOf('\0', StringComparison.Ordinal);
            if (zero < 0)
                return text;

            index = encoding.GetByteCount(text.AsSpan(0, zero));
        }
        catch (DecoderFallbackException e)
        {
            error = e;
            index = e.Index;
        }

        var offset = Math.Clamp(markLength + index, 0, bytes.Length);
        var line = bytes[..offset].Count((byte)'\n') + 1;
        throw reject(Describe(name, encoding, error, offset, line));
    }
}
