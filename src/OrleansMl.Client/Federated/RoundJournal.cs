using System.Text.Json;

namespace OrleansMl.Client.Federated;

/// <summary>Stores a round in progress as one entry, so that its update and its secrets change atomically.</summary>
internal sealed class RoundJournal(IDeviceStore store, string job)
{
    public const string Kind = "round";

    private readonly string _entry = $"{Kind}-{job}";

    public async Task<PendingUpdate?> ReadAsync(CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(_entry, cancellationToken) is not { Length: > 0 } saved)
            return null;

        try
        {
            return JsonSerializer.Deserialize(saved, DeviceJson.Default.PendingUpdate);
        }
        catch (JsonException)
        {
            // With a damaged entry the device drops out of that round, which the protocol tolerates.
            return null;
        }
    }

    // Writes ignore cancellation, which is exactly when finished work must be saved.
    public async Task SaveAsync(PendingUpdate update) =>
        await store.WriteAsync(
            _entry,
            JsonSerializer.SerializeToUtf8Bytes(update, DeviceJson.Default.PendingUpdate),
            CancellationToken.None
        );

    public async Task ClearAsync() =>
        await store.WriteAsync(_entry, default, CancellationToken.None);
}
