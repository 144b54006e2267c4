namespace OrleansMl.Core.Security;

/// <summary>How silos distinguish calls by other silos from calls by Orleans clients.</summary>
public enum GrainCallCheck
{
    /// <summary>
    /// Acts as <see cref="Check"/>, or as <see cref="Off"/> on a development machine: a loopback silo with no API keys, issuers or
    /// <c>Security:ClusterTls</c>.
    /// </summary>
    Auto,

    /// <summary>Anyone who can reach an Orleans port may call any grain.</summary>
    Off,

    /// <summary>Silos send their proof but do not require one. Use it between <see cref="Off"/> and <see cref="Check"/> in a rolling restart.</summary>
    Prove,

    /// <summary>A call without a silo's proof needs a token that permits it.</summary>
    Check,
}
