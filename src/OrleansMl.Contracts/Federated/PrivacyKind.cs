namespace OrleansMl.Contracts.Federated;

/// <summary>Where differential privacy noise is added.</summary>
public enum PrivacyKind
{
    /// <summary>The server adds noise to the sum of the devices' updates.</summary>
    Central = 0,

    /// <summary>Each device adds noise to its update.</summary>
    Local = 1,
}
