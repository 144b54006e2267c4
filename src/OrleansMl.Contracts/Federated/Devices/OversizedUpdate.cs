namespace OrleansMl.Contracts.Federated;

/// <summary>How an update whose norm exceeds the limit is handled.</summary>
public enum OversizedUpdate
{
    /// <summary>The update is scaled down to the allowed norm.</summary>
    Scale = 0,

    /// <summary>The update is rejected.</summary>
    Refuse = 1,
}
