namespace Shop;

public enum Carrier
{
    Kite,
    Owl,
    Ant,
}

/// <summary>The grain's state and the model's row.</summary>
[GenerateSerializer]
public sealed record Order
{
    [Id(0)]
    public int Id { get; init; }

    [Id(1)]
    public Carrier Carrier { get; init; }

    [Id(2)]
    public string Zip { get; init; } = "";

    [Id(3)]
    public decimal WeightKg { get; init; }

    [Id(4)]
    public int DistanceKm { get; init; }

    [Id(5)]
    public bool Express { get; init; }

    [Id(6)]
    public DateTime OrderedAt { get; init; }

    /// <summary>Known once the order is delivered.</summary>
    [Id(7)]
    public bool Late { get; init; }
}
