namespace OrleansMl.Benchmarks.Typed;

/// <summary>An order of Online Retail as <c>peers/shop_lightgbm.py</c> prints it.</summary>
/// <param name="ReturnedAt">When it was known whether the order came back; null if that is never reported.</param>
/// <param name="NextLog">The log value of the customer's next order; null if none came within 60 days.</param>
/// <param name="PeerReturned">LightGBM's probability; null for an order of the first table.</param>
internal sealed record ShopOrder(
    string Id,
    DateTime Time,
    string Customer,
    string Country,
    double Total,
    int Lines,
    int Quantity,
    double MaxPrice,
    bool? Returned,
    DateTime? ReturnedAt,
    double? NextLog,
    DateTime? NextAt,
    double? PeerReturned,
    double? PeerNextLog
)
{
    /// <summary>Returns the order without the labels that were unknown at a time.</summary>
    public ShopOrder AsOf(DateTime now) =>
        this with
        {
            Returned = ReturnedAt < now ? Returned : null,
            ReturnedAt = ReturnedAt < now ? ReturnedAt : null,
            NextLog = NextAt < now ? NextLog : null,
            NextAt = NextAt < now ? NextAt : null,
        };
}
