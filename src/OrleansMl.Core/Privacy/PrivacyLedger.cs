using OrleansMl.Contracts;
using OrleansMl.Contracts.Privacy;

namespace OrleansMl.Core.Privacy;

/// <summary>
/// Keeps the accounts of a private dataset. The ε and δ of runs are added up (basic composition), which holds however each run is
/// chosen in the light of earlier ones. Sums are decimal, so that 0.1 + 0.2 fits a budget of 0.3.
/// </summary>
public static class PrivacyLedger
{
    /// <summary>The most runs that one dataset can be charged for.</summary>
    public const int MaxCharges = 2_000;

    /// <summary>Returns the accounts after a charge; the same instance if the charge is already recorded.</summary>
    /// <exception cref="ConflictException">The remaining budget is too small, or the ledger is full.</exception>
    public static DatasetPrivacy Charge(string dataset, DatasetPrivacy privacy, BudgetCharge charge)
    {
        ArgumentNullException.ThrowIfNull(privacy);
        ArgumentNullException.ThrowIfNull(charge);
        if (privacy.Charges.Any(paid => paid with { By = charge.By, At = charge.At } == charge))
            return privacy;
        if (privacy.Charges.Count >= MaxCharges)
            throw new ConflictException(
                $"Private dataset '{dataset}' has been used by {MaxCharges:N0} runs, the maximum allowed."
            );

        RequireBudget(dataset, privacy, charge.Epsilon, charge.Delta);
        return privacy with { Charges = [.. privacy.Charges, charge] };
    }

    /// <summary>Throws unless the remaining budget covers a run.</summary>
    /// <exception cref="ConflictException">The remaining budget is too small.</exception>
    public static void RequireBudget(
        string dataset,
        DatasetPrivacy privacy,
        double epsilon,
        double delta
    )
    {
        ArgumentNullException.ThrowIfNull(privacy);
        var left = GetRemaining(privacy, privacy.Policy);
        if (
            DecimalDigits.ToDecimal(epsilon) > left.Epsilon
            || DecimalDigits.ToDecimal(delta) > left.Delta
        )
            throw new ConflictException(
                $"The privacy budget of dataset '{dataset}' has epsilon {left.Epsilon:0.##########} and delta {left.Delta:0.##########} left, but the run needs epsilon {epsilon} and delta {delta:0.##########}. Lower epsilon or delta under 'privacy' in the training configuration, or ask the dataset's owner to raise the budget."
            );
    }

    /// <summary>Returns the accounts under a new policy.</summary>
    /// <param name="dataset">The dataset's name.</param>
    /// <param name="privacy">The current accounts; null if the dataset was never private.</param>
    /// <exception cref="ConflictException">The new budget is below what was spent.</exception>
    public static DatasetPrivacy Apply(
        string dataset,
        DatasetPrivacy? privacy,
        PrivacyPolicy policy
    )
    {
        var next = new DatasetPrivacy
        {
            IsPrivate = true,
            Policy = policy,
            Charges = privacy?.Charges ?? [],
        };
        return GetRemaining(next, policy) is (>= 0, >= 0)
            ? next
            : throw new ConflictException(
                $"The privacy budget of dataset '{dataset}' cannot be less than the amount already spent: epsilon {next.SpentEpsilon} and delta {next.SpentDelta:0.##########}. To stop further training, set the budget to the amount spent."
            );
    }

    private static (decimal Epsilon, decimal Delta) GetRemaining(
        DatasetPrivacy privacy,
        PrivacyPolicy policy
    )
    {
        ArgumentNullException.ThrowIfNull(policy);
        return (
            DecimalDigits.ToDecimal(policy.Epsilon) - DecimalDigits.ToDecimal(privacy.SpentEpsilon),
            DecimalDigits.ToDecimal(policy.Delta) - DecimalDigits.ToDecimal(privacy.SpentDelta)
        );
    }
}
