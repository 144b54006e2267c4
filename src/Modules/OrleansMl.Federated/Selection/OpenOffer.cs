using OrleansMl.Federated.Core;

namespace OrleansMl.Federated.Selection;

/// <summary>An open round in the directory.</summary>
internal sealed class OpenOffer(RoundOffer offer)
{
    /// <summary>The most recently published offer.</summary>
    public RoundOffer Offer { get; set; } = offer;

    /// <summary>When the offer was last published.</summary>
    public DateTimeOffset PublishedAt { get; set; }

    /// <summary>How many devices each silo may accept.</summary>
    public SiloDeviceQuotas Shares { get; } = new(offer.Round.Target);

    /// <summary>
    /// Whether devices or reserves are admitted in arrival order under per-silo quotas. If false, only sampled devices are
    /// admitted, at any silo.
    /// </summary>
    public bool IsShared => Offer.Members.IsEmpty || !Offer.Reserves.IsEmpty;
}
