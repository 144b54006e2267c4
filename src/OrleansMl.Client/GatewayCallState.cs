namespace OrleansMl.Client;

/// <summary>State shared by the attempts of one call.</summary>
internal sealed class GatewayCallState(GatewayCall call, CancellationToken caller)
{
    public GatewayCall Call { get; } = call;

    /// <summary>The caller's cancellation token, without timeouts.</summary>
    public CancellationToken Caller { get; } = caller;

    public int Tries { get; set; }

    /// <summary>The number of attempts that got no response.</summary>
    public int LostAttempts { get; set; }

    /// <summary>The endpoints already tried.</summary>
    public HashSet<Uri> Asked { get; } = [];

    /// <summary>Whether a failed attempt may have been executed.</summary>
    public bool MayHaveExecuted { get; set; }

    /// <summary>How far the last failed attempt progressed.</summary>
    public CallFailure Failure { get; set; }

    /// <summary>The last attempt's failure, for the message when all attempts fail.</summary>
    public string LastFailure { get; set; } = "no endpoint was tried";
}
