using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Cli;

/// <summary>Files that people write in editors of all kinds, as text; no letter is replaced.</summary>
internal static class TextFiles
{
    private static readonly UTF8Encoding Utf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>Reads a file, or standard input for <c>-</c>. One that is neither UTF-8 nor UTF-16 is Windows-1252, and that is noted.</summary>
    public static async Task<string> ReadAsync(CliSession session, string path)
    {
        if (path == "-")
            return await session.Environment.In.ReadToEndAsync(session.Stopping);
        var text = Decode(await File.ReadAllBytesAsync(path, session.Stopping), out var guessed);
        if (guessed)
            session.Note($"'{path}' is not UTF-8; it was read as Windows-1252");
        return text;
    }

    /// <summary>What JSON says.</summary>
    /// <param name="read">Reads it.</param>
    /// <param name="wrong">What to say where it can't be read.</param>
    /// <exception cref="InvalidInputException">It can't be read, or is null.</exception>
    public static T ReadJson<T>(Func<T?> read, string wrong)
    {
        try
        {
            return read() ?? throw new JsonException("the JSON value is null");
        }
        catch (JsonException e)
        {
            throw new InvalidInputException($"{wrong}: {e.Message}", e);
        }
    }

    /// <summary>The text, without a byte order mark.</summary>
    /// <param name="bytes">The file.</param>
    /// <param name="guessed">Whether it was taken for Windows-1252, in which every byte means something.</param>
    public static string Decode(ReadOnlySpan<byte> bytes, out bool guessed)
    {
        guessed = false;
        if (bytes.StartsWith(Encoding.UTF8.Preamble))
            bytes = bytes[3..];
        else if (bytes is [0xff, 0xfe, ..])
            return Encoding.Unicode.GetString(bytes[2..]);
        else if (bytes is [0xfe, 0xff, ..])
            return Encoding.BigEndianUnicode.GetString(bytes[2..]);
        // A text of keys begins with ASCII, of which UTF-16 makes every other byte 0.
        else if (bytes is [not 0, 0, not 0, 0, ..])
            return Encoding.Unicode.GetString(bytes);
        else if (bytes is [0, not 0, 0, not 0, ..])
            return Encoding.BigEndianUnicode.GetString(bytes);
        try
        {
            return Utf8.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            guessed = true;
            return CodePagesEncodingProvider.Instance.GetEncoding(1252)!.GetString(bytes);
        }
    }
}
