namespace OrleansMl.Federated.Core.Devices;

/// <summary>Who may register a device.</summary>
public enum DeviceEnrolment
{
    /// <summary>Callers with an enrolment token, or any loopback caller if no API keys are configured.</summary>
    Token = 0,

    /// <summary>Any caller, for apps that cannot keep a secret. An operator's <see cref="IDeviceAttestation"/> still applies.</summary>
    Open = 1,
}
