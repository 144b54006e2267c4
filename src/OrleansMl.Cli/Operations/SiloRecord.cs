using System.Text.Json;
using OrleansMl.Contracts;

namespace OrleansMl.Cli.Operations;

/// <summary>The record that a running silo writes to its data folder.</summary>
internal sealed record SiloRecord
{
    public const string FileName = "silo.json";

    public required string Name { get; init; }

    public required int ProcessId { get; init; }

    public required string Url { get; init; }

    /// <summary>Reads a data folder's record.</summary>
    /// <exception cref="InvalidInputException">The record is missing or unreadable.</exception>
    public static SiloRecord Read(string dataDirectory)
    {
        var path = Path.Combine(dataDirectory, FileName);
        if (!File.Exists(path))
            throw new InvalidInputException(
                $"no silo has run in '{dataDirectory}': {FileName} was not found."
            );
        return TextFiles.ReadJson(
            () =>
                JsonSerializer.Deserialize<SiloRecord>(
                    File.ReadAllText(path),
                    ContractsJson.Options
                ),
            $"'{path}' can't be read"
        );
    }
}
