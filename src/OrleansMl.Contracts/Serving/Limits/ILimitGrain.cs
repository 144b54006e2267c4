using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Serving.Limits;

/// <summary>
/// The cluster-wide limit of one API key (<c>key/4f7k2m9x</c>), token caller (<c>token/corp/</c> and a digest of the subject) or
/// model (<c>model/fashion</c>). Divides the limit among silos, which enforce their shares locally, and stores the usage counts.
/// </summary>
[Alias("oml.ILimitGrain")]
[ClientAccess(Permission.None)]
public interface ILimitGrain : IGrainWithStringKey
{
    /// <summary>Grants a silo its share, records its usage and reserves quota for it; durable on return.</summary>
    /// <exception cref="UnavailableException">The counts could not be written; retry the same request.</exception>
    [Alias("Renew")]
    Task<LimitLease> RenewAsync(LimitRenewal renewal, CancellationToken cancellationToken);

    /// <summary>Returns the last reported usage.</summary>
    [Alias("GetUsage")]
    Task<UsageLedger> GetUsageAsync(CancellationToken cancellationToken);
}
