namespace OrleansMl.Contracts.Federated;

/// <summary>The threat model of secure aggregation.</summary>
public enum SecureMode
{
    /// <summary>The server follows the protocol.</summary>
    HonestButCurious = 0,

    /// <summary>The server may be malicious: keys are signed, and surviving devices confirm each other.</summary>
    Active = 1,
}
