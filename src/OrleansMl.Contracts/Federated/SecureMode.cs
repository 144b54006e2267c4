namespace OrleansMl.Contracts.Federated;

/// <summary>The threat model of secure aggregation.</summary>
public enum SecureMode
{
    /// <summary>The server is assumed to follow the protocol, although it may inspect everything that it receives.</summary>
    HonestButCurious = 0,

    /// <summary>
    /// The server may be malicious. To detect a malicious server, devices sign their keys and check that they all received the same list of
    /// remaining devices.
    /// </summary>
    Active = 1,
}
