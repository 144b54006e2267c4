namespace OrleansMl.Contracts.Federated;

/// <summary>The threat model of secure aggregation.</summary>
public enum SecureMode
{
    /// <summary>The server follows the protocol.</summary>
    HonestButCurious = 0,

    /// <summary>The server may be malicious. Devices sign their keys, and check that they all received the same list of remaining devices.</summary>
    Active = 1,
}
