using System.CommandLine;
using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Cli;

/// <summary>Reads the user's files, or standard input for <c>-</c>, as <see cref="StrictText"/>.</summary>
internal static class TextFiles
{
    /// <summary>Reads a file of a command that has no <c>--encoding</c>, such as a configuration.</summary>
    public static async Task<string> ReadAsync(CliSession session, string path) =>
        StrictText.Decode(await ReadBytesAsync(session, path), NameOf(path));

    /// <summary>Reads a file of data, with the value of <c>--encoding</c>.</summary>
    public static async Task<string> ReadAsync(CliSession session, string path, string? encoding) =>
        StrictText.Decode(await ReadBytesAsync(session, path), NameOf(path), encoding);

    public static async Task<byte[]> ReadBytesAsync(CliSession session, string path)
    {
        if (path != "-")
            return await File.ReadAllBytesAsync(path, session.Stopping);

        using var bytes = new MemoryStream();
        await session.Environment.In.CopyToAsync(bytes, session.Stopping);
        return bytes.ToArray();
    }

    public static string NameOf(string path) => path == "-" ? "standard input" : path;

    public static Option<string?> AddEncodingOption(Command command) =>
        command.Option<string?>(
            "--encoding NAME",
            "The encoding of text without a byte order mark, for example windows-1252. Default: UTF-8."
        );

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
}
