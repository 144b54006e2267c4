using OrleansMl.Contracts.Federated;

namespace OrleansMl.Client.Federated;

/// <summary>The result of local training, with everything that a restarted device needs to finish the round.</summary>
internal sealed class PendingUpdate
{
    public required CheckInResponse Task { get; init; }

    /// <summary>The model that was trained, if the job has several.</summary>
    public int? Model { get; init; }

    public long Examples { get; init; }

    /// <summary>The <see cref="DeviceMemory"/> entries to write once the update is accepted.</summary>
    public required Dictionary<string, byte[]> State { get; init; }

    /// <summary>The key of the <see cref="DeviceMemory.Lineage"/> entry in <see cref="State"/>.</summary>
    public string? Lineage { get; init; }

    public SkippedExamples? Skipped { get; init; }

    /// <summary>In a secure round, the 32-bit floats to send, until they have been masked.</summary>
    public byte[]? Unmasked { get; set; }

    /// <summary>The update file. It is encoded only once, because a second sample of its noise would weaken privacy.</summary>
    public byte[]? File { get; set; }

    /// <summary>In a secure round, the secrets and the server's responses so far.</summary>
    public byte[]? Secrets { get; set; }

    /// <summary>In a secure round, the round that accepted the masked update.</summary>
    public int? AcceptedIn { get; set; }
}
