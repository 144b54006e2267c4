namespace OrleansMl.Contracts.Federated;

/// <summary>Verifies device signatures. Secrecy in active mode depends on it, so it must ship with the app and never come from the server.</summary>
public interface IDeviceProofs
{
    /// <summary>The size of each proof in bytes.</summary>
    int ProofBytes { get; }

    /// <summary>Checks whether the device signed the message.</summary>
    bool Verify(long device, ReadOnlySpan<byte> message, ReadOnlySpan<byte> proof);
}
