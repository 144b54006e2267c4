namespace Shop;

[GenerateSerializer]
public sealed class OrderState
{
    [Id(0)]
    public Order? Order { get; set; }

    /// <summary>Joins the delivery's outcome to the prediction.</summary>
    [Id(1)]
    public string? PredictionId { get; set; }
}
