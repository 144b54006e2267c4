namespace OrleansMl.Core.Code;

/// <summary>Which hosts and ports the code in an environment can connect to.</summary>
public enum CodeNetwork
{
    /// <summary>Everything that the silo's machine can reach.</summary>
    Host,

    /// <summary>Only the gateway and the other workers of the same task.</summary>
    Restricted,
}
