using OrleansMl.Contracts;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Limits;

namespace OrleansMl.Services.Limits;

/// <summary>
/// Manages the cluster-wide rate limits and quotas of one API key, one token-authenticated caller or one model. The grain's key has
/// the form <c>key/4f7k2m9x</c> for an API key and <c>model/fashion</c> for a model. For a token-authenticated caller, it is a hash
/// of the token's subject, with a prefix such as <c>token/corp/</c>. The grain stores the usage counts and divides each limit among
/// the silos, which enforce their shares locally.
/// </summary>
[Alias("oml.ILimitGrain")]
[ClientAccess(Permission.None)]
public interface ILimitGrain : IGrainWithStringKey
{
    /// <summary>
    /// Grants a silo its share of the rate limits, records the silo's usage and reserves quota for the silo. The usage counts are
    /// stored durably before the call returns.
    /// </summary>
    /// <exception cref="UnavailableException">
    /// The usage counts could not be stored, so the caller should retry the same request.
    /// </exception>
    [Alias("Renew")]
    Task<LimitLease> RenewAsync(LimitRenewal renewal, CancellationToken cancellationToken);

    /// <summary>Returns the usage counts as last reported by the silos.</summary>
    [Alias("GetUsage")]
    Task<UsageLedger> GetUsageAsync(CancellationToken cancellationToken);
}
