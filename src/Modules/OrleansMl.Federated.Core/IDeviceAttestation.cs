using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core;

/// <summary>An operator-supplied check on registering devices, such as platform attestation.</summary>
public interface IDeviceAttestation
{
    /// <summary>Throws unless the device may register.</summary>
    /// <exception cref="Contracts.Trust.AccessRefusedException">Registration is denied.</exception>
    Task CheckAsync(DeviceRegistration device, CancellationToken cancellationToken);
}
