namespace OrleansMl.Contracts.Federated;

/// <summary>The threat model of secure aggregation.</summary>
public enum SecureMode
{
    /// <summary>The server is assumed to follow the protocol, although it may inspect everything that it receives.</summary>
    HonestButCurious = 0,

    /// <summary>
    /// The server may be malicious. To detect a malicious server, devices sign their keys. They also check that the server gave everyone
    /// the same list of devices still in the round.
    /// </summary>
    Active = 1,
}
