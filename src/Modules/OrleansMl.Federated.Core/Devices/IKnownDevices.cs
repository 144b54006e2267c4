namespace OrleansMl.Federated.Core.Devices;

/// <summary>Finds a device by its secret, so that a known device can renew its token without an enrolment token after any time offline.</summary>
public interface IKnownDevices
{
    /// <summary>Returns the device with this secret, or null. Read-only.</summary>
    /// <param name="secretHash">The same hash as for <see cref="IDeviceRegistry.RegisterAsync"/>.</param>
    Task<DeviceRow?> FindAsync(
        ReadOnlyMemory<byte> secretHash,
        CancellationToken cancellationToken
    );
}
