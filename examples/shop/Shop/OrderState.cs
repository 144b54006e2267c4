namespace Shop;

[GenerateSerializer]
public sealed class OrderState
{
    [Id(0)]
    public Order? Order { get; set; }
}
