namespace Shop;

public static class Names
{
    public const string Model = "late-orders";
    public const string Orders = "orders";
    public const string Recommender = "next-items";
    public const string Staff = "staff";
}
