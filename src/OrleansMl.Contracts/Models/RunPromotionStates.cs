namespace OrleansMl.Contracts.Models;

/// <summary>The values of <see cref="RunPromotion.State"/>.</summary>
public static class RunPromotionStates
{
    /// <summary>The comparison or the promotion is still running. Repeat the request.</summary>
    public const string Running = "running";

    /// <summary>The version may go live, but the request asked only for the check.</summary>
    public const string Passed = "passed";

    /// <summary>The version went live, now or earlier. It is not promoted again after a rollback.</summary>
    public const string Promoted = "promoted";

    /// <summary>The version went live, and a later training of its class has replaced it.</summary>
    public const string Replaced = "replaced";

    /// <summary>The version failed the check, or was declined.</summary>
    public const string Rejected = "rejected";

    /// <summary>The version waits for an approval, an operator, the end of a canary release or the end of a rollback's suspension.</summary>
    public const string Pending = "pending";
}
