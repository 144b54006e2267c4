using System.Globalization;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>A hotel booking, with the kinds of property that applications' classes have.</summary>
internal sealed record Booking(
    string Id,
    string Guest,
    DateTime Booked,
    string Hotel,
    string Country,
    int Nights,
    int Adults,
    int LeadDays,
    double Rate,
    double? Deposit,
    bool IsRepeat,
    bool Cancelled
)
{
    private const string Header =
        "Id,Guest,Booked,Hotel,Country,Nights,Adults,LeadDays,Rate,Deposit,IsRepeat,Cancelled";

    public static Booking Draw(Random random, string id, int guests, DateTime booked)
    {
        var hotel = random.Next(12);
        var lead = (int)(-60 * Math.Log(1 - random.NextDouble()));
        var rate = Math.Round(60 + (8 * hotel) + (90 * random.NextDouble()), 2);
        var deposit =
            random.Next(3) == 0 ? Math.Round(rate * random.NextDouble(), 2) : (double?)null;
        var isRepeat = random.Next(4) == 0;
        var odds = (lead / 70d) + (hotel % 3 * 0.5) - (deposit ?? 0) / 40 - (isRepeat ? 2 : 1);
        return new(
            id,
            $"g{random.Next(guests)}",
            booked,
            $"hotel-{hotel}",
            $"country-{(int)(40 * Math.Pow(random.NextDouble(), 3))}",
            1 + random.Next(9),
            1 + random.Next(4),
            lead,
            rate,
            deposit,
            isRepeat,
            random.NextDouble() < 1 / (1 + Math.Exp(-odds))
        );
    }

    public static IEnumerable<string> ToCsv(IEnumerable<Booking> rows) =>
        rows.Select(row =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{row.Id},{row.Guest},{row.Booked:s},{row.Hotel},{row.Country},{row.Nights},{row.Adults},{row.LeadDays},{row.Rate},{row.Deposit},{row.IsRepeat},{row.Cancelled}"
                )
            )
            .Prepend(Header);
}
