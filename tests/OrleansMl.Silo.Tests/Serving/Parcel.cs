namespace OrleansMl.Silo.Tests.Serving;

/// <summary>A row of the dataset <c>parcels</c>. Its distance decides whether it is late, and its weight has no effect.</summary>
internal sealed record Parcel(int Km, int Grams, bool IsLate)
{
    public static Parcel[] Draw(Random random, int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => random.Next(1_000))
                .Select(km => new Parcel(km, random.Next(1_000), km + random.Next(200) > 600)),
        ];
}
