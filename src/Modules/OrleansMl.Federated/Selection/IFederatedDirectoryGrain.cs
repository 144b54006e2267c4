using Orleans.Concurrency;
using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Selection;

/// <summary>
/// The directory of open rounds, keyed by <see cref="Key"/>. Jobs publish rounds and silo selectors fetch their quotas. State is in memory
/// only; both sides resend it after a loss.
/// </summary>
[Alias("oml.IFederatedDirectoryGrain")]
internal interface IFederatedDirectoryGrain : IGrainWithStringKey
{
    /// <summary>The singleton grain's key.</summary>
    const string Key = "rounds";

    /// <summary>Publishes a job's open round, or null if it has none. The job republishes every two seconds; otherwise the offer expires.</summary>
    /// <returns>The number of devices assigned the round's task, as reported by silos.</returns>
    [Alias("Publish")]
    Task<int> PublishAsync(string job, RoundOffer? offer, CancellationToken cancellationToken);

    /// <summary>
    /// Accepts a silo's report and long-polls for its offer book. Returns as soon as the book is newer than the one seen, or after about 15 s.
    /// One call per silo at a time.
    /// </summary>
    [AlwaysInterleave]
    [Alias("Wait")]
    Task<OfferBook> WaitAsync(SelectorReport report, CancellationToken cancellationToken);
}
