using System.Text;
using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Cli;

/// <summary>Decodes user-edited text files in common encodings without substituting characters.</summary>
internal static class TextFiles
{
    private static readonly UTF8Encoding Utf8 = new(false, throwOnInvalidBytes: true);

    /// <summary>Reads a file, or standard input for <c>-</c>. Falls back to Windows-1252, with a note, if the file is neither UTF-8 nor UTF-16.</summary>
    public static async Task<string> ReadAsync(CliSession session, string path)
    {
        if (path == "-")
            return await session.Environment.In.ReadToEndAsync(session.Stopping);
        var text = Decode(await File.ReadAllBytesAsync(path, session.Stopping), out var guessed);
        if (guessed)
            session.Note($"'{path}' is not UTF-8; it was read as Windows-1252");
        return text;
    }

    /// <summary>Runs a JSON deserializer and reports failures as invalid input.</summary>
    /// <param name="wrong">The error message for invalid JSON.</param>
    /// <exception cref="InvalidInputException">The JSON is invalid or null.</exception>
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

    /// <summary>Decodes text and strips the byte order mark.</summary>
    /// <param name="guessed">Whether decoding fell back to Windows-1252, in which every byte is valid.</param>
    public static string Decode(ReadOnlySpan<byte> bytes, out bool guessed)
    {
        guessed = false;
        if (bytes.StartsWith(Encoding.UTF8.Preamble))
            bytes = bytes[3..];
        else if (bytes is [0xff, 0xfe, ..])
            return Encoding.Unicode.GetString(bytes[2..]);
        else if (bytes is [0xfe, 0xff, ..])
            return Encoding.BigEndianUnicode.GetString(bytes[2..]);
        // These files start with ASCII keys, so in UTF-16 every other byte is 0.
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
