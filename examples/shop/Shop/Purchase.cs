namespace Shop;

/// <summary>The entity, the recommender's row and the topic's event.</summary>
public sealed record Purchase(string Customer, string Sku, DateTime BoughtAt)
{
    public int Id { get; init; }
}
