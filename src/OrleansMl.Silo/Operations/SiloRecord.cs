using System.Text.Json;

namespace OrleansMl.Silo.Operations;

/// <summary>The <c>silo.json</c> file in a running silo's data directory. Gives scripts and the CLI its addresses and resolved ports.</summary>
internal sealed record SiloRecord
{
    public const string FileName = "silo.json";

    public required string Name { get; init; }

    public required int ProcessId { get; init; }

    /// <summary>The HTTP URL.</summary>
    public required string Url { get; init; }

    /// <summary>The cleartext gRPC URL, or null.</summary>
    public string? GrpcUrl { get; init; }

    /// <summary>Port for other silos.</summary>
    public required int SiloPort { get; init; }

    /// <summary>The Orleans client port, or 0 if disabled.</summary>
    public required int GatewayPort { get; init; }

    /// <summary>Increases with each start.</summary>
    public required long Incarnation { get; init; }

    /// <summary>Writes the file atomically.</summary>
    public void Write(string directory)
    {
        var path = Path.Combine(directory, FileName);
        File.WriteAllText(
            path + ".new",
            JsonSerializer.Serialize(this, SiloRecordJsonContext.Default.SiloRecord)
        );
        File.Move(path + ".new", path, overwrite: true);
    }
}
