using OrleansMl.Contracts;

namespace OrleansMl.Learners.Ranges;

/// <summary>The ranges of keys that one silo owns, keyed by the silo's name.</summary>
[Alias("oml.IKeyRangesGrain")]
internal interface IKeyRangesGrain : IGrainWithStringKey
{
    /// <exception cref="UnavailableException">The silo does not own the partition, or it is not ready.</exception>
    [Alias("Read")]
    Task<KeyView> ReadAsync(
        RangeAddress range,
        KeyQuery query,
        CancellationToken cancellationToken
    );

    /// <exception cref="UnavailableException">The silo does not own the partition.</exception>
    [Alias("Report")]
    Task<RangeReport> ReportAsync(RangeAddress range, int top, CancellationToken cancellationToken);
}
