using System.Text;
using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using static System.FormattableString;

namespace OrleansMl.Data.Datasets.Tables;

/// <summary>
/// Detects a text file's encoding: the caller's choice or a byte order mark, then UTF-16 by its zero bytes, then UTF-8 if fully valid, then
/// Windows-1252 if plausible.
/// </summary>
internal static class EncodingDetector
{
    private const int Sample = 1 << 20;
    private const int Windows1252 = 1252;

    /// <summary>The form of text that is already decoded.</summary>
    public static DetectedEncoding Unicode { get; } =
        new("utf-8", Strict(65001), 0, IsSettled: true);

    /// <param name="requested">The requested encoding, if any.</param>
    /// <param name="whole">Whether to scan the whole file even if its start is conclusive.</param>
    public static DetectedEncoding Find(DatasetSourceFile file, string? requested, bool whole)
    {
        var first = new byte[4096];
        using (var stream = new SourceStream(file))
            first = first[..stream.Read(first)];
        if (requested is not null)
            return FromRequested(requested, first);
        if (FromByteOrderMark(first) is { } marked)
            return marked;
        if (ByZeros(first) is { } wide)
            return wide;
        var letters = Count(file, whole ? long.MaxValue : Sample);
        if (letters is { Bad: > 0, Ended: false })
            letters = Count(file, long.MaxValue);
        if (letters.Bad == 0)
            return new DetectedEncoding("utf-8", Strict(Encoding.UTF8.CodePage), 0, letters.Ended);
        return Legacy(file.Name, letters);
    }

    private static DetectedEncoding Legacy(string name, Utf8ByteStatistics letters)
    {
        // A legacy encoding may form a few valid UTF-8 sequences by accident. More than that indicates corrupt UTF-8.
        var isCut = letters.IsCut && letters.FirstBad is 0xC2 or 0xC3;
        if (letters.Good * 10 > letters.Bad || isCut)
            throw new InvalidInputException(
                Invariant(
                    $"{name}: the file looks like UTF-8 but has the invalid byte 0x{letters.FirstBad:X2} at offset {letters.FirstBadAt} (line {letters.FirstBadLine}). Fix that byte. If the file is not UTF-8, specify its encoding (encoding=…)."
                )
            );
        if (!letters.FitsWindows1252)
            throw new InvalidInputException(
                Invariant(
                    $"{name}: the encoding is neither UTF-8 nor Windows-1252 (the first invalid byte is 0x{letters.FirstBad:X2} in line {letters.FirstBadLine}). Specify the encoding, for example encoding=windows-1250, windows-1251, ibm850, macintosh, shift_jis or gb18030."
                )
            );
        return new DetectedEncoding("windows-1252", Strict(Windows1252), 0, IsSettled: true);
    }

    private static DetectedEncoding FromRequested(string requested, byte[] first)
    {
        Encoding encoding;
        try
        {
            encoding =
                CodePagesEncodingProvider.Instance.GetEncoding(requested.Trim())
                ?? Encoding.GetEncoding(requested.Trim());
        }
        catch (ArgumentException e)
        {
            throw new InvalidInputException(
                $"The option 'encoding' must name an encoding such as utf-8, utf-16 or windows-1252, got '{requested}'.",
                e
            );
        }
        // The byte order mark determines UTF-16's endianness.
        var marked = FromByteOrderMark(first);
        if (
            marked is not null
            && (marked.Encoding.CodePage == encoding.CodePage || IsWide(encoding))
        )
            return marked;
        return new DetectedEncoding(
            encoding.WebName,
            Strict(encoding.CodePage),
            0,
            IsSettled: true
        );
    }

    private static bool IsWide(Encoding encoding) => encoding.CodePage is 1200 or 1201;

    private static DetectedEncoding? FromByteOrderMark(ReadOnlySpan<byte> first) =>
        first switch
        {
            [0xEF, 0xBB, 0xBF, ..] => new("utf-8", Strict(65001), 3, IsSettled: true),
            [0xFF, 0xFE, 0, 0, ..] => new("utf-32", Strict(12000), 4, IsSettled: true),
            [0xFF, 0xFE, ..] => new("utf-16", Strict(1200), 2, IsSettled: true),
            [0xFE, 0xFF, ..] => new("utf-16be", Strict(1201), 2, IsSettled: true),
            _ => null,
        };

    // Tables are mostly digits, punctuation and Latin letters, so in UTF-16 every other byte is zero.
    private static DetectedEncoding? ByZeros(ReadOnlySpan<byte> first)
    {
        int even = 0,
            odd = 0;
        for (var i = 0; i + 1 < first.Length; i += 2)
        {
            even += first[i] == 0 ? 1 : 0;
            odd += first[i + 1] == 0 ? 1 : 0;
        }
        var half = first.Length / 4;
        if (half > 0 && odd > half && even == 0)
            return new DetectedEncoding("utf-16", Strict(1200), 0, IsSettled: true);
        return half > 0 && even > half && odd == 0
            ? new DetectedEncoding("utf-16be", Strict(1201), 0, IsSettled: true)
            : null;
    }

    private static Utf8ByteStatistics Count(DatasetSourceFile file, long max)
    {
        using var stream = new SourceStream(file);
        var letters = new Utf8ByteStatistics();
        var buffer = new byte[1 << 16];
        var kept = 0;
        while (stream.ContentRead < max)
        {
            var read = stream.Read(buffer.AsSpan(kept));
            var end = kept + read;
            var ended = end < buffer.Length;
            kept = letters.Add(buffer.AsSpan(0, end), ended);
            if (ended)
                break;
            buffer.AsSpan(end - kept, kept).CopyTo(buffer);
        }
        return letters;
    }

    private static Encoding Strict(int codePage) =>
        CodePagesEncodingProvider.Instance.GetEncoding(
            codePage,
            EncoderFallback.ExceptionFallback,
            DecoderFallback.ExceptionFallback
        )
        ?? Encoding.GetEncoding(
            codePage,
            EncoderFallback.ExceptionFallback,
            DecoderFallback.ExceptionFallback
        );
}
