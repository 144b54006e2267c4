namespace OrleansMl.HostApp.Releases;

/// <summary>What happens to an order, which follows from its number. Half are late, and a fifth very late.</summary>
internal sealed record Delivery(int Id, int Km, int Kg, bool Late, bool VeryLate)
{
    public static Delivery Of(int id)
    {
        var random = new Random(unchecked(id * -1_640_531_535));
        var km = random.Next(600);
        var kg = random.Next(400);
        var delay = km + kg + random.Next(-150, 150);
        return new(id, km, kg, delay > 500, delay > 700);
    }
}
