namespace OrleansMl.Contracts.Federated;

/// <summary>A device's signing identity.</summary>
public interface IDeviceIdentity : IDeviceProofs
{
    /// <summary>Signs as this device.</summary>
    byte[] Sign(ReadOnlySpan<byte> message);
}
