using System.Text.Json;
using OrleansMl.Client.Federated;

namespace OrleansMl.Worker.Simulation;

/// <summary>What a simulated device keeps between rounds. It travels as a file, because another slot may run the device's next task.</summary>
internal sealed class DeviceState(Dictionary<string, byte[]> entries) : IDeviceStore
{
    private bool _hasChanged;

    /// <summary>Reads a file; null gives a device without state.</summary>
    public static DeviceState Load(string? path) =>
        new(
            path is null
                ? []
                : JsonSerializer.Deserialize<Dictionary<string, byte[]>>(File.ReadAllBytes(path))!
        );

    /// <summary>Writes a file and returns its path, or returns null if nothing has changed.</summary>
    public string? Save(string path)
    {
        if (!_hasChanged)
            return null;

        using var file = File.Create(path);
        JsonSerializer.Serialize(file, entries);
        return path;
    }

    /// <inheritdoc/>
    public ValueTask<byte[]?> ReadAsync(
        string name,
        CancellationToken cancellationToken = default
    ) => new(entries.GetValueOrDefault(name));

    /// <inheritdoc/>
    public ValueTask WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken = default
    )
    {
        entries[name] = content.ToArray();
        _hasChanged = true;
        return default;
    }
}
