using OrleansMl.Contracts.Serving.Limits;

namespace OrleansMl.Core.Limits;

/// <summary>Grants silos their shares of cluster-wide limits.</summary>
public interface ILimitSource
{
    /// <summary>Renews this silo's share of a subject's limit.</summary>
    Task<LimitLease> RenewAsync(
        string subject,
        LimitRenewal renewal,
        CancellationToken cancellationToken
    );
}
